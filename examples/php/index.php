<?php
// SPDX-License-Identifier: GPL-3.0-or-later
// Notes in PostgreSQL. As many PHP applications do, it reads its settings from a file.
$config = require '/etc/notes/config.php';
$database = new PDO($config['dsn'], $config['user'], $config['password']);

if (PHP_SAPI === 'cli') {
    $database->exec('CREATE TABLE IF NOT EXISTS notes (text text)');
    exit;
}
if ($_SERVER['REQUEST_METHOD'] === 'POST') {
    $database->prepare('INSERT INTO notes VALUES (?)')->execute([file_get_contents('php://input')]);
}
header('Content-Type: application/json');
echo json_encode(['version' => getenv('VERSION'), 'notes' => $database->query('SELECT text FROM notes')->fetchAll(PDO::FETCH_COLUMN)]);

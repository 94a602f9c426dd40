<?php
// As the dotenv libraries do, it prefers the environment to the file.
$settings = getenv() + (is_file("../.env") ? parse_ini_file("../.env") : []);
echo "release 1 in {$settings['AGENDA_CITY']} with ", extension_loaded("bcmath") ? "bcmath" : "xml";

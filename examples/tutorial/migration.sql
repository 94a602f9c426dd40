CREATE TABLE IF NOT EXISTS products AS SELECT 'Coffee' AS name, 4 AS price;

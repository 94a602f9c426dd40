SELECT name FROM products;

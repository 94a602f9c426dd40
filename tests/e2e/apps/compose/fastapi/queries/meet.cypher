MERGE (:Person {name: 'Ana'})-[:KNOWS]->(:Person {name: 'Rui'}) RETURN 'met' AS text

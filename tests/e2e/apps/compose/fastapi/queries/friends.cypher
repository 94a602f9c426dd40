MATCH (a:Person)-[:KNOWS]->(b) RETURN a.name + ' knows ' + b.name AS text

---
argument_specs:
  main:
    short_description: Run the applier beside a member of Neo4j
    description:
      - Deprecated and frozen. New inventories use the entries of C(platform_apps) in C(examples/pipeline).
      - The applier copies the numbered changes of the outbox in MongoDB into the graph. It runs from the image of the example API.
      - Its settings are the variables C(neo4j_applier*) and C(neo4j_outbox_*) of the role C(neo4j). Only the outbox needs the secrets below.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      neo4j_api_password:
        type: str
        required: true
        no_log: true
        description: Password of the user C(api) in Neo4j.
      neo4j_applier_password:
        type: str
        required: true
        no_log: true
        description: Password of the user C(applier) in Neo4j.

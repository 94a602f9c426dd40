---
argument_specs:
  main:
    short_description: Run the applier beside a member of Neo4j
    description:
      - A preset of C(platform_apps). It runs on the hosts of C(neo4j) if the preset C(api) is on and there is MongoDB.
      - The applier copies the numbered changes of the outbox in MongoDB into the graph. It runs from the image of the example API.
      - The variables C(neo4j_applier) and C(neo4j_outbox_*) belong to the role C(neo4j).
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      neo4j_applier_image:
        type: str
        default: "{{ platform_images.api }}"
        description: Image of the applier, which is the API's (C(python3 -m app.applier)).
      neo4j_applier_memory_mib:
        type: int
        default: 192
        description: Memory limit of the applier's container in MiB.
      neo4j_applier_cpus:
        type: float
        default: 0.5
        description: CPUs that the applier may use.

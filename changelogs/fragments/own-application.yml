---
minor_changes:
  - "platform_apps - ``singleton: true`` runs a worker or a job on one host of its group, and never twice. A deployment
    moves it while its host is off, and the alert ``SingletonDown`` says that this is needed. On Kubernetes it means one
    replica and ``Recreate``."
  - validate - ``APP_SINGLETON`` warns of a known scheduler, such as Celery's beat, that is no singleton.
  - healing - ``corrente status`` and the alert ``ReleaseWorse`` name a release that restarts or errs in the ten minutes
    after its run, if the one before did not.
  - neo4j - ``neo4j_apoc`` loads APOC Core. ``images/neo4j`` includes it, and ``corrente import compose`` sets it for
    ``NEO4J_PLUGINS``.
  - corrente - ``db dump`` and ``db import`` work for Neo4j Community, with the files of ``neo4j-admin database dump``.
  - "``platform_presets: false`` turns the example off. In ``inventories/prod``, deleting ``application.yml`` does that.
    The example's ``registry_sources`` have moved to that file."
  - validate - ``SERVICE_UNUSED`` names a store that no application uses. Such a Neo4j needs no outbox.
  - prometheus - the entry page draws the panels of an application's ``dashboard``.
  - corrente - ``recover --store neo4j`` brings a store whose only host is off up on another host, from its newest
    backup. The old member stays stopped when its host returns. The alert ``GraphHostDown`` names the command.
bugfixes:
  - site - a deployment removes the members of a store whose group is gone, and stopped ones on hosts that have left the
    group. Their data stay. They kept running behind a closed firewall, and made every run set up all hosts.
  - site - with ``leave_data``, an old release that loses a removed store no longer fails the run, and the recovery
    point leaves that store out.
  - corrente - ``db tunnel`` prints the address and the login of Neo4j as variables. Its drivers refused the URL.

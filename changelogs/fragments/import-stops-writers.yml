---
breaking_changes:
  - corrente db import - the applications and jobs that use the database are stopped while its data are saved and
    exchanged, and their visitors get the maintenance page. They start afterwards, also if you have stopped them
    yourself. Run ``corrente deploy`` once before the first import, which updates the program on the hosts.
bugfixes:
  - corrente db import - writes during an import were neither in the imported data nor in the copy that its undo brings
    back, and requests failed during the exchange.
  - corrente db import - an import of the MongoDB database with the outbox rebuilds the graph, as a restore does.

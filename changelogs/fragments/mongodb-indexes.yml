---
bugfixes:
  - A restore of MongoDB to a moment after a rename or ``$out``, and before the next dump, lost indexes, brought back
    old ones, left empty collections, or failed. It now has the collections and indexes of its moment, also from
    existing backups. Drills compare indexes.

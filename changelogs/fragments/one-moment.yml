---
major_changes:
  - "``corrente restore --app NAME`` takes all stores of an application to one moment, and ``corrente backups`` lists those
    moments. For that, the stores are backed up together every 15 minutes. Applications with several stores are paused
    meanwhile, for at most ``backup_max_pause``, and their requests wait."
minor_changes:
  - A restore loads its data once, while the site serves, and shows its progress. Visitors wait only for the exchange.
  - A restore by stores warns if the stores of an application would disagree.
  - A backup follows each restore. Until a repository has it, ``corrente backups`` and a recovery say so.
  - "``corrente recover --together`` returns all stores to one moment."
bugfixes:
  - A restore prints one undo for all its stores, which returns to the exact end of the data.
  - A recovery point is one moment in all stores. They could be several seconds apart.
  - A restore of MongoDB to a time after a rename no longer adds collections such as ``tmpXXXXX.rename``.
  - "``corrente rename`` also builds the applications that share a volume with the renamed one. They could get the image
    of a release that had failed."
  - A restore of MongoDB's newest backup could end with ``OUT_OF_REACH`` right after the first full dump.

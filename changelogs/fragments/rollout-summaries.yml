---
bugfixes:
  - prometheus - the entry page shows a rollout's summary line by line, and no longer cuts it within a word or a hash.

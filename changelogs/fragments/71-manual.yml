---
minor_changes:
  - manual - it is less than half as long, shows the commands of ``corrente``, and its site has a navigation.
  - manual - new pages are a tutorial, the concepts, and the runbooks for a site that is down and for deleted data.

---
# site.yml with the frontend behind the edge, on one host.

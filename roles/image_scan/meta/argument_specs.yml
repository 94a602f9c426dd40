---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Check images for known vulnerabilities and for signatures
    description:
      - Runs on the controller, which needs skopeo, Syft and OSV-Scanner, and cosign for signatures.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      image_scan_gate:
        type: bool
        default: false
        description: Whether a rollout first checks the images that are new to the platform, and stops if one is refused.
      image_scan_severity:
        type: str
        choices: [low, medium, high, critical]
        default: high
        description: The lowest severity that counts. By CVSS score, medium begins at 4, high at 7 and critical at 9.
      image_scan_unfixed:
        type: bool
        default: false
        description: Whether vulnerabilities without a fix count.
      image_scan_unrated:
        type: bool
        default: true
        description: Whether vulnerabilities without a CVSS score count.
      image_scan_waivers:
        type: list
        elements: dict
        default: []
        description: Vulnerabilities that are accepted for a while.
        options:
          id:
            type: str
            required: true
            description: Any name of the vulnerability, or V(NO-PACKAGES) for an image in which the scanner recognizes nothing.
          images:
            type: str
            default: "*"
            description: Pattern of repositories with their registry, without tag or digest.
          reason:
            type: str
            required: true
            description: Why it is accepted.
          expires:
            type: raw
            required: true
            description: The last day on which it counts, in UTC, such as 2027-03-31.
      image_scan_signatures:
        type: list
        elements: dict
        default: []
        description: Images that must be signed. If several entries match, one of their keys is enough.
        options:
          images:
            type: str
            required: true
            description: Pattern of repositories with their registry, without tag or digest.
          key:
            type: str
            required: true
            no_log: false
            description: The text of C(cosign.pub).
      image_scan_ignored:
        type: list
        elements: str
        default: []
        description: Patterns of repositories that are not checked at all.
      image_scan_architecture:
        type: str
        default: amd64
        description: Architecture of the hosts, as images name it.
      image_scan_reports:
        type: path
        default: "{{ lookup('novacorrente.platform.state', 'reports') }}/images"
        description: Directory on the controller for the SBOM (CycloneDX) and the result of each image.
      image_scan_database:
        type: path
        default: ~/.cache/novacorrente/advisories
        description: Directory on the controller with the files C(osv-scanner/<ecosystem>/all.zip).
      image_scan_database_days:
        type: int
        default: 7
        description: An image is refused if a database for its packages was last fetched or found unchanged more than this many days ago.
      image_scan_update_database:
        type: bool
        default: true
        description: Whether the databases are fetched. Set V(false) on a controller without internet, and copy them there.
      image_scan_alert_hours:
        type: int
        default: 26
        description: Hours for which the alert of C(scan_images.yml) fires, unless a later scan ends it. Keep it above the interval of the scans.

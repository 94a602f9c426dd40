---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the images that run
  ansible.builtin.import_tasks: scan.yml
  vars: {__image_scan_running: true}

- name: Record the scan
  ansible.builtin.import_tasks: due.yml

- name: Report the result
  run_once: true  # noqa run-once -- no host is asked
  block:
    - name: Raise the alert ImagesVulnerable, or end it
      ansible.builtin.uri:
        url: "{{ item | novacorrente.platform._reachable(__platform_tunnel) }}/api/v2/alerts"
        method: POST
        url_username: "{{ platform_prometheus_username }}"
        url_password: "{{ platform_prometheus_password }}"
        force_basic_auth: true
        ca_path: "{{ platform_pki_dir ~ '/ca.crt' if groups['prometheus'] | default([]) else omit }}"
        body_format: json
        body:
          - labels: {alertname: ImagesVulnerable, severity: warning, tier: images, platform: "{{ platform_name }}"}
            annotations:
              summary: "The scan of the running images has {{ __image_scan_problems | length }} findings. {{ __image_scan_problems[:3] | join('; ') }}"
              runbook_url: https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md#imagesvulnerable
            endsAt: "{{ '%Y-%m-%dT%H:%M:%SZ' | strftime(now().timestamp() + (image_scan_alert_hours | int * 3600 if __image_scan_problems else 0), utc=true) }}"
      # A scan of some hosts cannot end the alert.
      loop: "{{ platform_alertmanager_urls if __image_scan_problems or not ansible_limit | default('') else [] }}"
      delegate_to: localhost
      environment: "{{ __platform_tunnel_environment }}"
      vars: {ansible_become: false, ansible_python_interpreter: "{{ ansible_playbook_python }}"}
      when: not ansible_check_mode
      no_log: "{{ platform_secure_logging }}"
  always:
    - name: End with an error if there are findings
      ansible.builtin.assert:
        that: __image_scan_problems | length == 0
        fail_msg: "{{ __image_scan_problems }}"
        success_msg: "{{ image_scan_result.images | default([]) | length }} images have no finding. Their SBOMs are in {{ image_scan_reports }}."

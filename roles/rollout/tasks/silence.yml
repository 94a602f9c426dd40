---
# Silences the alerts about a member, or about the whole host for a step without a tier. The silence of a run that dies ends by itself.
- name: "Silence the alerts about the member, or end that: {{ rollout_do.state }}"
  novacorrente.platform.alert_silence:
    url: "{{ alertmanager.alertmanager | default(alertmanager) }}"
    state: "{{ rollout_do.state }}"
    id: "{{ alertmanager.id | default(omit) }}"
    labels: "{{ {'member': inventory_hostname} | combine({'tier': rollout_do.tier} if rollout_do.tier else {}) }}"
    seconds: "{{ rollout_do.seconds | default(rollout_start_deadline | int + rollout_gate_deadline | int + 300) }}"
    comment: "{{ rollout_do.tier }} on {{ inventory_hostname }} is changed by rollout {{ rollout.run | default('') }}"
    created_by: "{{ platform_name }}"
    username: "{{ platform_prometheus_username }}"
    password: "{{ platform_prometheus_password }}"
    ca_file: "{{ platform_pki_dir ~ '/ca.crt' if groups['prometheus'] | default([]) else omit }}"
  # Each Prometheus tells its own Alertmanager. Nothing is to be ended where nothing was made.
  loop: "{{ platform_alertmanager_urls if rollout_do.state == 'made'
    else rollout_silence.results | default([]) | selectattr('id', 'defined') | selectattr('id') | list }}"
  loop_control: {loop_var: alertmanager}
  register: rollout_silence
  no_log: "{{ platform_secure_logging }}"
  changed_when: false

---
- name: Bring a small tier through the release module
  hosts: ops
  gather_facts: false
  tasks:
    - name: Stage the release
      ansible.builtin.include_role:
        name: demo

    - name: Say what the module answered
      ansible.builtin.debug:
        msg: "ANSWER {{ {'state': demo_release.state, 'reasons': demo_release.reasons, 'release': demo_release.release} | to_json }}"

    - name: Do what was asked for
      novacorrente.platform.release:
        state: "{{ demo_state }}"
        tier: demo
        root: /srv/platform-demo
        wait_timeout: 20
        release: "{{ demo_release_id | default(omit) }}"
        set: "{{ demo_set | default(omit) }}"
        restarted_since: "{{ demo_restarted_since | default(omit) }}"
      register: demo_done
      when: demo_state is defined

    - name: Say what runs as a whole
      ansible.builtin.debug:
        msg: "RUNS {{ demo_done.current | default('', true) or 'nothing' }}"
      when: demo_state | default('') == 'reported'

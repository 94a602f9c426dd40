---
# Fails unless __neo4j_member follows the outbox and is close to its end within __neo4j_tries looks, one each 5 seconds.
- name: Ask how far the member is, {{ __neo4j_member }}
  ansible.builtin.command:
    argv: "{{ __neo4j_ask_applier + ['--lag'] }}"
  register: __neo4j_look
  delegate_to: "{{ __neo4j_member }}"
  changed_when: false
  until: __neo4j_look.rc == 0 and (__neo4j_look.stdout | from_json).lag <= __neo4j_close
  retries: "{{ __neo4j_tries }}"
  delay: 5

- name: Notice a host that was lost meanwhile
  ansible.builtin.fail:
    msg: "{{ __neo4j_member }} cannot be reached any more, and nobody knows how far it is."
  when: __neo4j_look is unreachable

---
# Runs a phase of the migrations that the API's release brings (app/migrations), once for the platform: to be included for one member.
# `migrate_phase`:
#   plan     changes nothing; refuses a release that cannot work with the data as it is
#   expand   before the first member is started with the release, also in a first installation
#   migrate  after all members run it
# On the way back, too: `platform_release.release` is then the older release. To be included only where the API's release changes.
- name: Run a phase of the app's migrations
  become: true
  # Another login is one that MongoDB gets later in the same run. What the plan would have been told then, the phase `expand` is.
  when:
    - migrate_phase != 'plan' or platform_release.reasons | default([]) | select('search', 'MONGODB_USERNAME') | length == 0
    - migrate_phase != 'expand' or __api_nothing_to_expand | default([]) != __api_migrate_about
  vars:
    __api_migrate_about: "{{ [rollout.run | default(''), platform_release.release] }}"
    # The answer is the last line; without one Docker tells why.
    __api_migrate_ran: "{{ __api_migrate_older if __api_migrate_older is not skipped else __api_migrate }}"
    __api_migrate_answer: "{{ __api_migrate_ran.stdout_lines | default([]) | select('match', '[{]') | map('from_json') | last | default({}) }}"
  block:
    - name: Run the phase in the release's image
      ansible.builtin.shell:
        chdir: "{{ platform_root }}/api"
        # A project of its own, so that nothing is taken for a part of the member. Its network stays for the next time.
        cmd: &phase docker compose --project-name api-migrate --file "releases/$release/compose.yml" run --rm --no-deps -T
          --entrypoint python3 api -m app.migrations $phase
      environment:
        release: "{{ platform_release.release }}"
        phase: "{{ migrate_phase }}"
      register: __api_migrate
      changed_when: >-
        __api_migrate.stdout is search('"ran": .[{]')
      # The last task says it in words.
      failed_when: false

    # A release from before there were migrations has schema 1, and cannot say whether the data still has it. The one that runs can.
    - name: Ask the release that runs about one that has no migrations
      ansible.builtin.shell:
        chdir: "{{ platform_root }}/api"
        cmd: *phase
      environment:
        release: "{{ platform_release.current }}"
        phase: plan --of 1
      register: __api_migrate_older
      changed_when: false
      failed_when: false
      when:
        - __api_migrate.stderr | default('') is search('No module named app.migrations')
        - platform_release.current | default('', true) not in ['', platform_release.release]

    - name: Say what was done, and stop where the release and the data do not fit
      ansible.builtin.assert:
        # Where no release knows of migrations, there is nothing to fit.
        that: __api_migrate_ran.rc | default(1) == 0 or __api_migrate_ran.stderr | default('') is search('No module named app.migrations')
        success_msg: "{{ migrate_phase }}: {{ __api_migrate_answer.msg | default('this release has no migrations.') }}"
        fail_msg: "{{ migrate_phase }}: {{ __api_migrate_answer.msg | default(__api_migrate_ran.stderr | default(__api_migrate_ran.msg), true) }}"
      when: __api_migrate is not skipped

    - name: Note that the plan has found nothing to expand
      ansible.builtin.set_fact: {__api_nothing_to_expand: "{{ __api_migrate_about }}"}
      when:
        - migrate_phase == 'plan' and __api_migrate_older is skipped and 'steps' in __api_migrate_answer
        - __api_migrate_answer.steps | selectattr('due') | selectattr('phase', 'eq', 'expand') | length == 0

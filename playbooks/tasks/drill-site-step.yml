# Takes __drill_step of drill-site.yml, and adds its outcome to __drill_done and to steps.jsonl. A failure is recorded
# and not raised, so that the drill can repair, report, and fail at its end. A step has `text`, and one of
#   playbook, vars, tries    a child playbook
#   do, expect, vars         a task of drill-site-part.yml
#   verify, count            seconds to wait until the ledger is served at the site; whether to count the mail there
#   shell                    a command on the control node
#   seconds                  a pause
# and optionally
#   at                       the site; by default that of this inventory
#   kind                     its name for the report and for `after`
#   after                    take it even after a failure, if that step succeeded, or is the fault and was attempted
- name: Take the step
  vars:
    __drill_at: "{{ __drill_step.at | default(__site.name) }}"
    __drill_text: "{{ __drill_step.text }}{{ ' (' ~ __drill_step.at ~ ')' if 'at' in __drill_step else '' }}"
    __drill_path: "{{ __drill_dir }}/{{ '%02d' % (__drill_done | length + 1) }}"
    __drill_fault_step: "{{ __drill_done | selectattr('kind', 'eq', 'fault') }}"
    __drill_due: "{{ (__drill_done | rejectattr('error', 'defined') + __drill_fault_step) | map(attribute='kind') }}"
  when: __drill_errors | length == 0 or __drill_step.after | default('') in __drill_due
  block:
    - name: Begin the step {{ __drill_text }}
      ansible.builtin.set_fact:
        __drill_record:
          {time: "{{ now().timestamp() }}", kind: "{{ __drill_step.kind | default('step') }}",
           text: "{{ __drill_text }}"}
        __drill_error: {}

    - name: Run a playbook with the site's inventory
      ansible.builtin.include_tasks: run-playbook.yml
      vars:
        run_playbook: "{{ __drill_step.playbook | default('drill-site-part.yml') }}"
        run_playbook_inventory: "{{ [] if __drill_at == __site.name else __far_site.inventory }}"
        run_playbook_log: "{{ __drill_path }}-{{ __drill_step.do | default(run_playbook | splitext | first) }}.log"
        run_playbook_tries: "{{ __drill_step.tries | default(1) }}"
        run_playbook_pause: 5
        run_playbook_vars: >-
          {{ __drill_step.vars | default({}) | combine(__drill_part if 'do' in __drill_step else {}) }}
        __drill_part:
          drill_part: "{{ __drill_step.do }}"
          __drill_expect: "{{ __drill_step.expect | default({}) }}"
          __drill_seconds: "{{ 0 if __drill_step.do == 'inspect' else __drill_deadline }}"
          __drill_needs_power: "{{ __drill_fault == 'site-powered-off' }}"
          __drill_output: "{{ __drill_path }}.json"
      when: "'playbook' in __drill_step or 'do' in __drill_step"

    - name: Ask the ledger
      ansible.builtin.command:
        cmd: >-
          {{ __ledger_command }} verify --dir {{ __ledger_dir | dirname }}/{{ __drill_name }}
          --patience {{ __drill_step.verify }} --addresses {{ __drill_sites[__drill_at].client_addresses | join(' ') }}
          {{ '--before ' ~ __drill_fault_step[0].end if 'count' in __drill_step else '' }}
        chdir: "{{ __ledger_program }}"
      delegate_to: "{{ drill_prober }}"
      register: __drill_verified
      changed_when: false
      ignore_unreachable: true # an unreachable host would end the play without the repair
      timeout: 0
      when: "'verify' in __drill_step"

    - name: Fail if the ledger's host is unreachable
      ansible.builtin.fail:
        msg: "{{ drill_prober }} is unreachable: {{ __drill_verified.msg }}"
      when: __drill_verified is unreachable

    - name: Run the site's command # noqa: command-instead-of-shell
      ansible.builtin.shell: "{{ __drill_step.shell }}"
      changed_when: true
      when: "'shell' in __drill_step"

    - name: Wait
      ansible.builtin.wait_for:
        timeout: "{{ __drill_step.seconds }}"
      timeout: 0
      when: "'seconds' in __drill_step"
  rescue:
    - name: Note the failure
      ansible.builtin.set_fact:
        __drill_error:
          error: >-
            {{ __drill_text }}: {{ ansible_failed_result.stderr | default('', true)
                                   or ansible_failed_result.msg | default('no message') }}
  always:
    - name: Record the step
      ansible.builtin.copy:
        content: "{{ (__drill_done + [__drill_outcome]) | map('to_json') | join('\n') }}\n"
        dest: "{{ __drill_dir }}/steps.jsonl"
        mode: '0644'
      vars: &outcome
        __drill_outcome: >-
          {{ __drill_record | combine(
               {'end': now().timestamp()},
               lookup('ansible.builtin.file', __drill_path ~ '.json') | from_json
               if (__drill_path ~ '.json') is file else {},
               __drill_error or (__drill_verified.stdout | from_json if 'verify' in __drill_step else {})) }}

    - name: End the step
      ansible.builtin.set_fact:
        __drill_done: "{{ __drill_done + [__drill_outcome] }}"
      vars: *outcome

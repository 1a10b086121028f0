# After any failure: restores the old policy on both members, moves the traffic back, and reports the state after that. A member that cannot be
# reached undoes the change by itself when firewall_pair_deadline is over.
- name: Save the reason of the failure
  ansible.builtin.set_fact:
    __firewall_pair_reasons: "{{ [__firewall_pair_told, __firewall_pair_lost | map('regex_replace', '^', __firewall_pair_who) | list] | flatten }}"
  run_once: true
  vars:
    # A loop says only that some items failed; what each of them said is with the items.
    __firewall_pair_failures: "{{ firewall_pair_members | map('extract', hostvars) | map(attribute='ansible_failed_result', default={}) | list }}"
    __firewall_pair_told: >-
      {{ ((__firewall_pair_failures | rejectattr('results', 'defined'))
          + (__firewall_pair_failures | map(attribute='results', default=[]) | flatten | selectattr('failed', 'defined') | selectattr('failed')))
         | map(attribute='msg', default='') | select | unique | list }}
    # Ansible does not count an unreachable host as failed, so these are collected separately.
    __firewall_pair_answers_outside: >-
      {{ [__firewall_pair_opened | default({}), __firewall_pair_held | default({}), __firewall_pair_sessions | default({}),
          __firewall_pair_there | default({}), __firewall_pair_ended | default({}), __firewall_pair_lived | default({})] }}
    __firewall_pair_lost: >-
      {{ [__firewall_pair_answers_outside, __firewall_pair_answers_outside | map(attribute='results', default=[]) | list] | flatten
         | rejectattr('results', 'defined') | selectattr('unreachable', 'defined') | selectattr('unreachable')
         | map(attribute='msg', default='') | unique | list }}
    __firewall_pair_who: "{{ firewall_pair_prober }}, from where sessions are opened, cannot be reached: "

- name: Undo the unconfirmed change
  block:
    - name: Restore the old policy
      ansible.builtin.include_tasks: main.yml
      vars:
        firewall_pair_state: reverted
  rescue:
    - name: Show why the change failed; the device rolls it back automatically
      mail.ha.show:
        text: "{{ ansible_failed_result.msg | default('the other member failed') }}"

# Back to the member that carried the traffic before, because that one is known to work.
- name: Move the traffic back
  mail.ha.firewall_failover:
    platform: "{{ firewall_pair_platform }}"
    version: "{{ firewall_pair_version }}"
    state: standby
  when: __firewall_pair_before.facts.role == 'standby'
  register: __firewall_pair_returned
  failed_when: false

- name: Read the state of both members
  mail.ha.firewall_info:
    platform: "{{ firewall_pair_platform }}"
    version: "{{ firewall_pair_version }}"
    gather_policy: true
    new_login: true
  register: __firewall_pair_member
  until: __firewall_pair_member.problems | default(['no answer']) | length == 0
  retries: 3
  delay: 2
  failed_when: false

- name: Fail, with the reason and the state of the pair
  ansible.builtin.fail:
    msg: >-
      The change was not made: {{ __firewall_pair_reasons | join(' ') }}
      {{ __firewall_pair_old | length }} of {{ firewall_pair_members | length }} members run the policy from before{{
      ' (' ~ __firewall_pair_old | join(', ') ~ ')' if __firewall_pair_old else '' }}.
      {{ 'The pair is healthy, and the traffic is where it was.' if __firewall_pair_left | length == 0 else
         'What is left to repair: ' ~ __firewall_pair_left | join(' ') }}
  run_once: true
  vars:
    __firewall_pair_hosts: "{{ firewall_pair_members | map('extract', hostvars) }}"
    __firewall_pair_answers: "{{ __firewall_pair_hosts | map(attribute='__firewall_pair_member') | list }}"
    __firewall_pair_old: >-
      {% set old = [] -%}
      {%- for name in firewall_pair_members -%}
      {%- if hostvars[name].__firewall_pair_member.restored | default(none) == hostvars[name].__firewall_pair_before.restored -%}
      {%- set _ = old.append(name) -%}
      {%- endif -%}
      {%- endfor -%}{{ old }}
    __firewall_pair_new: "{{ firewall_pair_members | difference(__firewall_pair_old) }}"
    __firewall_pair_left: >-
      {{ (dict(firewall_pair_members | zip(__firewall_pair_answers)) | mail.ha.firewall_pair_problems)
         + ([__firewall_pair_apart] if __firewall_pair_old and __firewall_pair_new else []) + ([__firewall_pair_stayed] if __firewall_pair_moved else []) }}
    __firewall_pair_apart: "{{ __firewall_pair_new | join(', ') }} was not seen with it; when the reason is mended, run this again."
    __firewall_pair_roles: "{{ __firewall_pair_hosts | map(attribute='__firewall_pair_before.facts.role') | list }}"
    __firewall_pair_moved: >-
      {{ 'active' in __firewall_pair_roles and (__firewall_pair_answers | map(attribute='facts.role', default='') | list) != __firewall_pair_roles }}
    __firewall_pair_stayed: the traffic stayed with the member that it was switched over to.

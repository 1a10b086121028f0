# For recover-quorum.yml, on one host: a step of giving up the other site.
#   __recovery_site_step    open or remove (node/ha_mail/sites/lost_quorum.py)
- name: Go on without the other site
  ansible.builtin.command:
    argv: >-
      {{ [hostvars[__recovery_site_node].__site_program, 'recover', __recovery_site_step]
         + hostvars['localhost'].__recovery_lost }}
  delegate_to: "{{ __recovery_site_node }}"
  vars:
    __recovery_site_node: "{{ hostvars['localhost'].__recovery_plan.leader }}"
  register: __recovery_site_result
  changed_when: __recovery_site_result.stdout_lines[-1:] == ['changed']
  failed_when: false # judged below
  timeout: 0

- name: Check that step
  ansible.builtin.assert:
    that: __recovery_site_result.rc == 0
    fail_msg: >-
      The recovery is not complete, because {{ __far_site.name }} could not be given up.
      {{ __recovery_site_result.stderr }} Then run the same command again.
    quiet: true

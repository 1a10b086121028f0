# For recover-quorum.yml, on localhost: sets __recovery_site_text to what is lost with the other site. Changes nothing.
- name: Ask the site agent
  ansible.builtin.command:
    argv: "{{ [hostvars[__recovery_plan.leader].__site_program, 'recover', 'preview'] + __recovery_lost }}"
  delegate_to: "{{ __recovery_plan.leader }}"
  register: __recovery_site_preview
  changed_when: false
  failed_when: false # judged below
  check_mode: false

# 2 is the answer of a program that does not know the command. The recovery replaces it, and asks again.
- name: Check that the other site can be given up
  ansible.builtin.assert:
    that: __recovery_site_preview.rc in [0, 2]
    fail_msg: "{{ __recovery_site_preview.stderr }} Nothing was changed."
    quiet: true

- name: Keep what it says
  ansible.builtin.set_fact:
    __recovery_site_text: |
      {{ __recovery_site_preview.stdout or __far_site.name ~ ' is given up. The site agent of an earlier release '
         ~ 'cannot say what this site lacks. MAY BE LOST: all that ' ~ __far_site.name ~ ' has received.' }}

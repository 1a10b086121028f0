# With two sites: refuses an operation that this site's mode does not allow. Sets __own_site_mode on localhost, to
# "unknown" if no site agent answers.
#   site_modes            the modes in which the operation makes sense; all unless given
#   site_operation        what the refusal calls it
#   site_stopping         nodes that the operation takes down, one at a time
#   site_accept_outage    true to take them down although the service depends on them
#   site_skip_node        a node that is not asked
# The play must not have `connection: local`, which would apply to the nodes too.
- name: Check the mode of this site
  run_once: true
  when: __two_sites
  vars:
    __check_site_mode: "{{ hostvars['localhost'].__own_site_mode }}"
    __check_site_status: "{{ hostvars['localhost'].__own_site_status }}"
    __check_site_accepted: "{{ site_accept_outage | default(false) | bool }}"
  block:
    # A node that has just booted is closed although its site is not, so the others are asked too.
    - name: Ask the site agents
      ansible.builtin.uri:
        url: http://127.0.0.1:{{ mail_ports.site_status }}/
        use_proxy: false
        timeout: 5
      delegate_to: "{{ __check_site_node }}"
      loop: >-
        {{ (groups['databases'] + groups['mailservers']) | unique | sort | reject('eq', site_skip_node | default(''))
           if __two_sites else [] }}
      loop_control:
        loop_var: __check_site_node
        break_when: __check_site_answers.json.mode | default('') in ['active', 'passive']
      vars:
        ansible_ssh_timeout: 5
      register: __check_site_answers
      check_mode: false
      timeout: 60
      failed_when: false
      ignore_errors: true # failed_when does not apply to a timeout
      ignore_unreachable: true
      any_errors_fatal: false # it would end the play at an unreachable node, although that is ignored

    - name: Save the mode of this site
      ansible.builtin.set_fact:
        __own_site_status: "{{ __check_site_best }}"
        __own_site_mode: "{{ __check_site_best.mode | default('unknown') }}"
      delegate_to: localhost
      delegate_facts: true
      vars:
        __check_site_all: >-
          {{ __check_site_answers.results | default([]) | selectattr('json.mode', 'defined') | map(attribute='json') }}
        __check_site_best: >-
          {{ (__check_site_all + __check_site_all | rejectattr('mode', 'eq', 'closed') | list) | last | default({}) }}

    - name: Check that the mode allows this operation
      ansible.builtin.assert:
        that: __check_site_mode in site_modes
        fail_msg: >-
          {{ site_operation }} needs a site that is {{ site_modes | join(' or ') }}, and
          {{ 'no site agent of ' ~ __site.name ~ ' answers. See "journalctl -u ha-mail-site", or run mail.ha.site.'
             if __check_site_mode == 'unknown' else __site.name ~ ' is ' ~ __check_site_mode ~ '. ' ~ (
               'Use the inventory of ' ~ __far_site.name ~ ', or run mail.ha.switch_site first.' if __check_site_mode == 'passive'
               else 'mail.ha.show_sites says why; finish the switch, or run mail.ha.rejoin_site.') }}
          Nothing was changed.
        quiet: true
      any_errors_fatal: true
      when: site_modes is defined

    # accept_outage does not apply: the takeover would be that of a disaster, and this site would need a rejoin.
    - name: Check that the other site would not take over
      ansible.builtin.assert:
        that: not (__check_site_status.standby | default(false) and __check_site_status.other_up | default(false))
        fail_msg: >-
          {{ __only_machine }} is the only machine of {{ __site.name }}, which is active: while it is down, the witness
          lets {{ __far_site.name }} take over. Run mail.ha.switch_site with -e to={{ __far_site.name }} first.
          Nothing was changed.
        quiet: true
      any_errors_fatal: true
      when: __witnessed and __check_site_mode == 'active' and __only_machine in site_stopping | default([])

    - name: Check that the service does not depend on this site's only machine
      ansible.builtin.assert:
        that: __check_site_accepted or not (__check_site_serves or __check_site_copies)
        fail_msg: >-
          {{ __only_machine }} is the only machine of {{ __site.name }}, which is {{ __check_site_mode }}:
          {{ 'no mailbox is served while it is down. Run mail.ha.switch_site with -e to=' ~ __far_site.name ~ ' first, or'
             if __check_site_serves else 'rpo.site is 0, so ' ~ __far_site.name ~ ' accepts no mail while it is down. Raise that, or' }}
          add -e accept_outage=true.{{ ' After a reboot it stays closed until ' ~ __far_site.name ~ ' answers, or it is forced open.'
             if __check_site_unconfirmed else '' }} Nothing was changed.
        quiet: true
      any_errors_fatal: true
      vars:
        __check_site_unconfirmed: >-
          {{ __check_site_serves and not __witnessed and __check_site_status.standby | default(false)
             and not __check_site_status.other_up | default(true) }}
        __check_site_serves: "{{ __check_site_mode not in ['passive', 'former', 'closed'] }}"
        __check_site_copies: "{{ __objectives.timers.site_copy_required and __check_site_status.other_active | default(false) }}"
      when: __only_machine in site_stopping | default([])

    # An active site that this one cannot reach is dead, or has its quorum with the witness host.
    - name: Check that the witness keeps its quorum
      ansible.builtin.assert:
        that: __check_site_accepted or __check_site_status.witness_members_up == __witness_members | length
        fail_msg: >-
          Found {{ __check_site_status.witness_members_up }} members of the witness's etcd up, expected
          {{ __witness_members | length }}: without {{ __check_site_member | join }} it may lose its quorum, and the active
          site would close. Repair the missing member first, or add -e accept_outage=true. Nothing was changed.
        quiet: true
      any_errors_fatal: true
      vars:
        __check_site_member: "{{ __witness_members | map(attribute='name') | select('in', site_stopping | default([])) }}"
      when:
        - __check_site_member | length > 0
        - __check_site_mode == 'active' or __check_site_status.other_active | default(false)

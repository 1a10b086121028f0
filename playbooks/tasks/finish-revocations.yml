# The end of accounts.yml, after this site's mail servers were asked to close the sessions in __accounts_revoked.

# Submission sessions stay at the site that the client reached. __accounts_for_far_site is set in that site's run.
- name: Close the sessions at the other site
  mail.ha.run_playbook:
    playbooks: [accounts.yml]
    inventory: "{{ [__far_site.inventory] | flatten }}"
    variables:
      mail_domains: []
      mail_accounts: []
      mail_aliases: []
      reset_password: ""
      accounts_without: ""
      __accounts_for_far_site: true
  timeout: 0 # --task-timeout applies to each task of the child
  failed_when: false # the directory knows what remains
  when:
    - __accounts_for_far_site is not defined
    - __far_site.inventory | default('', true) | length > 0
    - >-
      __accounts_revoked.pending | map(attribute='nodes') | flatten | intersect(__accounts_far)
      | difference(__accounts_off) | length > 0

- name: Record which mail servers have closed the sessions
  mail.ha.mail_revocations:
    connection: "{{ __directory_writer }}"
    nodes: "{{ groups['mailservers'] + __accounts_far }}"
    ids: "{{ __accounts_revoked.pending | map(attribute='id') | list }}"
    # A node that answers is not switched off, whatever accounts_without says.
    done_on: >-
      {{ __accounts_answers | selectattr('value.rc', 'equalto', 0) | map(attribute='key') | list
         + __accounts_off | difference(__accounts_answers | map(attribute='key')) }}
  vars:
    __accounts_answers: >-
      {{ dict(groups['mailservers'] | zip(groups['mailservers'] | map('extract', hostvars)
                                          | map(attribute='__accounts_closed', default={})))
         | dict2items | selectattr('value.rc', 'defined') | list }}
  delegate_to: "{{ __directory_node }}"
  register: __accounts_remaining

- name: Report the mail servers where sessions may remain
  when: __accounts_open_on | length > 0
  vars:
    __accounts_warning: >-
      The changes are made, but sessions of
      {{ (__accounts_open | map(attribute='address') | unique)[:20] | join(', ') }} may still be open on
      {{ __accounts_open_on | join(', ') }}, expected none.
      {% for node in __accounts_open_on %}{{ node }}: {{
        'needs a successful run with the inventory of ' ~ __far_site.name ~ '.' if node in __accounts_far
        else hostvars[node].__accounts_closed.stderr | default('', true)
        or hostvars[node].__accounts_closed.msg | default('outside --limit.', true) }} {% endfor %}
      Fix that and run mail.ha.accounts again, without reset_password. A node with an older release needs
      mail.ha.upgrade. Name nodes that are switched off: -e accounts_without={{ __accounts_open_on | join(',') }}
    __accounts_open: >-
      {{ __accounts_remaining.pending | selectattr('id', 'in', __accounts_revoked.pending | items2dict('id', 'address'))
         | list }}
    __accounts_open_on: >-
      {{ __accounts_open | map(attribute='nodes') | flatten
         | difference(__accounts_far if __accounts_for_far_site is defined else []) | sort }}
  block:
    - name: Fail, unless a restore still has to bring the mail back
      ansible.builtin.assert:
        that: __restore_lists is defined
        fail_msg: "{{ __accounts_warning }}"
        quiet: true

    - name: Warn of the remaining sessions
      mail.ha.show:
        text: "{{ __accounts_warning }}"

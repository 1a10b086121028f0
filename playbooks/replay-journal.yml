# Delivers what a lost mailserver had accepted and not yet delivered, from the copies that the others have (mail_objectives.rpo.queue). They do so by
# themselves when it has been silent for a quarter of an hour, or when its machine was set up anew; this is for who does not want to wait.
#   ansible-playbook -i inventories/mysite playbooks/replay-journal.yml -e node=mail2
#   -e gone=true                             its disk will not come back: what may have been in mailboxes there alone is delivered too. Also for
#                                            a mailserver that runs, after it has lost its mail disk
#   --check                                  says what there is, and delivers nothing
# Nobody gets a message twice in his mailbox, and the lost mailserver does not deliver it again if it comes back. What goes to other mail systems may
# arrive there twice: nobody can know what they had.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ groups['mailservers'] | difference([node | default('')]) }}"

- name: Check the arguments
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that there are copies
      ansible.builtin.assert:
        that: __queue_copied
        fail_msg: "This site makes no copies of accepted mail: mail_objectives.rpo.queue is {{ __queue_uncopied }}, expected a number of seconds, such as 0."
        quiet: true

    - name: Check the name of the lost mail server
      ansible.builtin.assert:
        that: node | default('') in __replay_nodes
        fail_msg: "node: found '{{ node | default('') }}', expected one of {{ __replay_nodes | join(', ') }}; name the lost one with -e node=NAME."
        quiet: true
      vars:
        __replay_nodes: "{{ groups['mailservers'] + __far_mailservers | map(attribute='name') | list }}"

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: Deliver what it had in its queue
  hosts: "mailservers:!{{ node | default('') }}"
  gather_facts: false
  tasks:
    # One after the other, for a message may have two copies.
    - name: Deliver from the copies here
      ansible.builtin.command:
        argv: >-
          {{ ['/usr/local/lib/ha-mail/queue-journal', 'replay', node]
             + (['--look'] if ansible_check_mode else []) + (['--gone'] if gone | default(false) | bool else []) }}
      register: __replay
      changed_when: __replay.stdout | length > 0
      failed_when: false # judged below, when all have had their turn
      check_mode: false
      throttle: 1

    - name: Show the result
      mail.ha.show:
        text: "{{ __replay.stdout if __replay.stdout else 'Nothing waits here.' if __replay.rc == 0 else __replay.stderr }}"

    - name: Check that nothing has to wait
      ansible.builtin.assert:
        that: __replay.rc == 0
        fail_msg: "{{ __replay.stderr }}"
        quiet: true

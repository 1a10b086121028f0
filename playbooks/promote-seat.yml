# Forces a mailserver to serve seats that it refuses to serve. Changes that only the other holder has are missing then.
#   ansible-playbook -i inventories/mysite playbooks/promote-seat.yml -e seat=seat03 -e node=mail2 [--check]
#   -e seat=seat03,seat07     several seats of that node
#   -e confirm=mail2          the name of the node once more; without it the run only shows what would be lost
# Make sure first that the other holder is switched off. Seats of which the node is primary already are left alone.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost', node | default('')] | select | list }}"

- name: 1. Check the arguments
  hosts: localhost
  connection: local
  gather_facts: false
  any_errors_fatal: true
  vars:
    __promote_seats: &seats >-
      {{ [seat | default('')] | flatten | map('string') | map('split', ',') | flatten | map('trim') | select | unique }}
    __promote_known: "{{ mail_seats | map(attribute='name') | list }}"
  tasks:
    - name: Set the result for the next job in case this run fails
      ansible.builtin.set_stats:
        data: {promote_seat_result: {done: false}}

    - name: Check that the site has a replicated store
      ansible.builtin.assert:
        that: __replicated
        fail_msg: >-
          mail_store_strategy: found shared, expected replicated. On a shared store any mailserver serves any seat, so
          there is nothing to promote.
        quiet: true

    - name: Check the name of the node
      ansible.builtin.assert:
        that: node | default('') in groups['mailservers']
        fail_msg: >-
          node: found '{{ node | default('') }}', expected one of {{ groups['mailservers'] | join(', ') }}; name the
          one that is to serve with -e node=NAME.
        quiet: true

    - name: Check the names of the seats
      ansible.builtin.assert:
        that: __promote_seats | length > 0 and __promote_seats is subset(__promote_known)
        fail_msg: >-
          seat: found '{{ __promote_seats | reject('in', __promote_known) | join(', ') }}', expected one or more of
          {{ __promote_known | join(', ') }}; name them with -e seat=NAME,NAME.
        quiet: true

# No gate and no lock: this is for a cluster that is unhealthy.
- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: 2. Promote
  hosts: "mailservers:&{{ node | default('') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    __promote_seats: *seats
    __promote_program: "{{ __replicator_root | default('') }}/usr/local/lib/ha-mail/replicator"
    __promote_states: "{{ (__promote_status.stdout | from_json).seats if __promote_status.rc == 0 else {} }}"
    # Not by its role: a promoted node that reaches no other one serves as a suspect.
    __promote_served: "{{ __promote_states | dict2items | selectattr('value.serving') | map(attribute='key') | list }}"
    # The preferred holder may take a seat back as soon as it is in sync.
    __promote_handed_over: >-
      {{ __promote_states | dict2items | selectattr('value.primary', 'defined') | selectattr('value.primary')
         | map(attribute='key') | list }}
    __promote_left: "{{ __promote_seats | reject('in', __promote_served) | list }}"
    __promote_unserved: "{{ __promote_left | reject('in', __promote_handed_over) | list }}"
  tasks:
    - name: Read the state of its seats
      ansible.builtin.command: &status
        argv: ["{{ __promote_program }}", status, --json]
      register: __promote_status
      changed_when: false
      check_mode: false
      failed_when: false # the next task fails, and says why

    - name: Check that its replicator can promote
      ansible.builtin.assert:
        that: __promote_status.rc == 0 and __promote_states.values() | rejectattr('role', 'defined') | length == 0
        fail_msg: >-
          {{ node }}: found {{ 'the replicator of an earlier version' if __promote_status.rc == 0 else
          '"' ~ (__promote_status.stderr | trim or __promote_status.msg) ~ '"' }}, expected a running one-way
          replicator. {{ 'Run mail.ha.upgrade first.' if __promote_status.rc == 0 else 'Start ha-mail-replicator there.' }}
        quiet: true

    - name: Ask what would be lost
      ansible.builtin.command:
        argv: ["{{ __promote_program }}", promote, "{{ item }}"]
      loop: "{{ __promote_left }}"
      register: __promote_preview
      changed_when: false
      check_mode: false
      failed_when: false # judged below, for all seats together

    - name: Show it
      mail.ha.show:
        text: >-
          {{ __promote_seats | select('in', __promote_served) | map('regex_replace', '$', ': already served here.')
             | list + __promote_preview.results | map(attribute='stdout') | select | list }}

    - name: Check that all of them can be promoted
      ansible.builtin.assert:
        that: __promote_refused | length == 0
        fail_msg: >-
          {% for answer in __promote_refused %}{{ answer.item }} cannot be promoted on {{ node }}:
          {{ answer.stderr | trim or answer.stdout | trim }} {% endfor %}Nothing was changed.
        quiet: true
      vars:
        __promote_refused: "{{ __promote_preview.results | selectattr('rc', 'ne', 0) | list }}"

    - name: Force the promotion
      when: __promote_preview.results | length > 0 and not ansible_check_mode
      block:
        - name: Check the confirmation
          ansible.builtin.assert:
            that: confirm | default('') | string == node
            fail_msg: >-
              confirm: found '{{ confirm | default('') }}', expected {{ node }}; nothing was changed. If the other
              mail server of the seat is switched off and you accept the loss shown above, add -e confirm={{ node }}.
            quiet: true

        - name: Promote
          ansible.builtin.command:
            argv: ["{{ __promote_program }}", promote, "{{ item }}", --force]
          loop: "{{ __promote_left }}"
          changed_when: true

        - name: Wait until the node serves them
          ansible.builtin.command: *status
          register: __promote_status
          changed_when: false
          until: __promote_unserved | length == 0
          retries: "{{ __promote_retries | default(30) }}"
          delay: 1
          failed_when: false # the next task fails, and says why

        - name: Check that it does
          ansible.builtin.assert:
            that: __promote_unserved | length == 0
            fail_msg: >-
              {{ node }} does not serve {{ __promote_unserved | join(', ') }} after the promotion, expected it to accept
              sessions. {{ __promote_states | dict2items | selectattr('key', 'in', __promote_unserved)
              | map(attribute='value.refused') | join(' ') }} Look at "journalctl -u ha-mail-replicator -u keepalived"
              there.
            quiet: true

        - name: Show the result
          mail.ha.show:
            text: "{{ node }} serves {{ __promote_seats | join(', ') }}. A preferred holder takes over after its hold-down."

    - name: Give the result to the next job
      ansible.builtin.set_stats:
        data:
          promote_seat_result:
            done: "{{ not ansible_check_mode }}"
            node: "{{ node }}"
            seats: "{{ __promote_seats }}"

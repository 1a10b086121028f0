# Connects to a new machine that has the address of an old one. Its ssh host key is another, which is right, and which an intruder's would be too: so somebody
# has to say which key it is.
- name: Connect, in check mode too
  ansible.builtin.raw: "true"
  register: __new_machine_connected
  changed_when: false
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false # it would end the play although that is ignored

- name: Accept the key of the new machine
  when: __new_machine_connected.unreachable | default(false) and 'HOST IDENTIFICATION HAS CHANGED' in __new_machine_connected.msg
  vars:
    __new_machine_key: "{{ __new_machine_connected.msg | regex_search('SHA256:[A-Za-z0-9+/]+') }}"
    __new_machine_known_in: "{{ __new_machine_connected.msg | regex_search('Offending .*key in (.+):[0-9]+', '\\1') | first }}"
    __new_machine_known_as: "{{ __new_machine_connected.msg | regex_search('Host key for (\\S+) has changed', '\\1') | first }}"
  block:
    - name: Check that it is the one that was named
      ansible.builtin.assert:
        that: new_machine_host_key == __new_machine_key
        fail_msg: >-
          {{ inventory_hostname }} shows the ssh host key {{ __new_machine_key }}, expected {{ new_machine_host_key or 'that of the old machine' }}. A new
          machine has a new key: compare it with what `ssh-keygen -lf` says of the keys in /etc/ssh on its console, then add -e host_key={{ __new_machine_key
          }} to the command.
        quiet: true

    - name: Forget the key of the old machine
      ansible.builtin.command:
        argv: [ssh-keygen, -f, "{{ __new_machine_known_in }}", -R, "{{ __new_machine_known_as }}"]
      delegate_to: localhost
      become: false
      changed_when: true
      check_mode: false # whoever names the key has decided it

    - name: Save the new one
      ansible.builtin.raw: "true"
      vars:
        ansible_ssh_extra_args: -o StrictHostKeyChecking=accept-new
      register: __new_machine_reconnected
      changed_when: true
      check_mode: false
      ignore_unreachable: true
      any_errors_fatal: false

    # Somebody else may have answered this time.
    - name: Read what was saved
      ansible.builtin.command:
        argv: [ssh-keygen, -l, -f, "{{ __new_machine_known_in }}", -F, "{{ __new_machine_known_as }}"]
      delegate_to: localhost
      become: false
      register: __new_machine_saved
      changed_when: false
      check_mode: false
      failed_when: new_machine_host_key not in __new_machine_saved.stdout
      when: __new_machine_reconnected is not unreachable

- name: Check that it answers
  ansible.builtin.assert:
    that: __new_machine_attempt is not unreachable
    fail_msg: >-
      {{ inventory_hostname }} cannot be reached: {{ __new_machine_attempt.msg | default('') | trim }}. Expected a new machine with Debian 13, the address
      of the old one, and your ssh key.
    quiet: true
  vars:
    __new_machine_attempt: >-
      {{ __new_machine_connected if __new_machine_reconnected is skipped else __new_machine_reconnected }}

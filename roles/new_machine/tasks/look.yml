# new_machine_is_new: whether this machine was never set up, or a run that set it up did not come to its end.
- name: Look for an earlier installation
  ansible.builtin.stat:
    path: "{{ item }}"
    get_checksum: false
  loop: [/etc/ha-mail, /etc/ha-mail/new-machine]
  register: __new_machine_lived

- name: Decide whether it is new
  ansible.builtin.set_fact:
    new_machine_is_new: "{{ not __new_machine_lived.results[0].stat.exists or __new_machine_lived.results[1].stat.exists }}"

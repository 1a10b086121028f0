# Must run before role resolver, which needs the port.
- name: Return from Unbound to the former name servers
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/unbound-setup off
    removes: /usr/local/lib/ha-mail/unbound-setup
  register: __unbound_removed

- name: Remove the files of Unbound # noqa: no-handler
  ansible.builtin.import_tasks: before_packages.yml
  vars: {__unbound_state: absent}
  when: __unbound_removed is changed

- name: Read the restored name servers, for role base # noqa: no-handler
  ansible.builtin.setup:
    gather_subset: ['!all', '!min', dns]
  when: __unbound_removed is changed

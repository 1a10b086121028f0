# Not left to the timer, so that a rebuilt or added node has its certificates before it enters service.
- name: Order the certificates that are missing or due
  ansible.builtin.command: /usr/local/lib/ha-mail/acme renew
  register: __acme_order
  changed_when: __acme_order.stdout is search('(?m)^(installed|removed) ')
  failed_when: __acme_order.rc not in [0, 3]
  when: not ansible_check_mode

- name: Handle the orders that are outstanding
  ansible.builtin.include_tasks: outstanding.yml
  when: __acme_order.rc | default(0) == 3

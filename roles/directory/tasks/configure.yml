# On a bare node check mode has no PostgreSQL to ask.
- name: Look for the database server
  ansible.builtin.stat:
    path: "{{ directory_socket_directory }}/.s.PGSQL.{{ directory_port }}"
  register: __directory_stat

# All nodes at once: the leader is changed, and each replica waits until it has the same. So no step can pick a wrong node,
# and a failover in between only means that another node does the rest.
- name: Create or migrate the directory
  mail.ha.mail_directory_schema:
    socket_directory: "{{ directory_socket_directory }}"
    port: "{{ directory_port }}"
    roles: "{{ __directory_roles }}"
    migrations: "{{ __directory_migrations }}"
    seats: "{{ directory_seats }}"
    timeout: "{{ directory_timeout }}"
    standby: "{{ __directory_access | default('write') == 'read' }}"
  become: true
  become_user: postgres
  register: __directory_result
  when:
    - __directory_access | default('write') != 'none'
    - not ansible_check_mode or __directory_stat.stat.exists

# On a bare node check mode has no PostgreSQL to ask.
- name: Look for the database server
  ansible.builtin.stat:
    path: "{{ directory_socket_directory }}/.s.PGSQL.{{ directory_port }}"
  register: __directory_stat
  when: ansible_check_mode

# Before it is created: while there is no directory, mail is deferred; an empty one would have it rejected.
- name: Refuse a directory that the mail stores do not belong to
  when:
    - __directory_access | default('write') != 'none'
    - not ansible_check_mode or __directory_stat.stat.exists
  block:
    - name: Read the mail stores
      ansible.builtin.include_tasks: read_stores.yml

    - name: Compare the directory with the mail stores
      mail.ha.mail_directory_identity:
        socket_directory: "{{ directory_socket_directory }}"
        port: "{{ directory_port }}"
        timeout: "{{ directory_timeout }}"
        stores: "{{ __directory_stores }}"
        adopt: "{{ directory_adopt_stores }}"
      become: true
      become_user: postgres
      check_mode: true # mark_store.yml adopts, after the migrations
      changed_when: false
      register: __directory_checked

    - name: Check that the mail stores belong to the directory
      ansible.builtin.assert:
        that: __directory_checked.refusal == ''
        fail_msg: "{{ __directory_checked.refusal }}"
        quiet: true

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

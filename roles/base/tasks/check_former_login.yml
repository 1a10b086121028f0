- name: Find the account of this connection, and the home of the former login
  ansible.builtin.shell:
    cmd: >-
      echo "${SUDO_USER:-$(id -un)}"; entry=$(getent passwd {{ __base_former_login | quote }}) || exit 0;
      entry=${entry%:*}; echo "${entry##*:}"
  vars: {ansible_become: false}
  register: __base_accounts
  changed_when: false
  check_mode: false

- name: Check that the run keeps its own access
  ansible.builtin.assert:
    that: __base_accounts.stdout_lines[0] != __base_former_login
    fail_msg: >-
      {{ inventory_hostname }}: this run logs in as {{ __base_former_login }}, whose ssh keys and sudo rule it would
      remove, because {{ 'base_admin_user is now ' ~ base_admin_user if base_admin_keys else 'base_admin_keys is empty'
      }}. Expected another login. Restore that variable, or log in with another account (ansible_user).
    quiet: true

- name: Create the administrators' login
  ansible.builtin.user:
    name: "{{ base_admin_user }}"
    shell: /bin/bash
    password: '*'
  register: __base_admin
  when: base_admin_keys | length > 0

- name: Install the administrators' ssh keys
  ansible.posix.authorized_key:
    user: "{{ base_admin_user }}"
    key: "{{ base_admin_keys | join('\n') }}"
    exclusive: true
  # In check mode on a bare node the user does not exist.
  when: base_admin_keys | length > 0 and (not ansible_check_mode or __base_admin.home is defined)

# The former keys go after the new login has its own, and before the sudo rule, which is the only record of their owner.
- name: Let only the administrators use sudo, and remove a former login's keys
  mail.ha.deploy:
    files:
      - {path: '{item}', each: "{{ __base_former_key_files }}", state: absent}
      - {path: /etc/sudoers.d/ha-mail, state: absent, when: "{{ base_admin_keys | length == 0 }}"}
      - {path: /etc/sudoers.d/ha-mail, template: sudoers.j2, mode: '0440', validate: visudo -cf %s, secret: false,
         when: "{{ base_admin_keys | length > 0 }}"}
    watch: "{{ [__base_admin_home ~ '/.ssh/authorized_keys'] if base_admin_keys else [] }}"
    probes: "{{ __base_admin_probes if base_admin_keys else [] }}"
  vars:
    __base_admin_probes:
      - getent passwd {{ base_admin_user | quote }} | grep -q ':/bin/bash$'
      - getent shadow {{ base_admin_user | quote }} | grep -qF ':*:'

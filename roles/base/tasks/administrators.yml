- name: Create the administrators' login
  ansible.builtin.user:
    name: "{{ base_admin_user }}"
    shell: /bin/bash
    password: '*'
  register: __base_admin

- name: Install the administrators' ssh keys
  ansible.posix.authorized_key:
    user: "{{ base_admin_user }}"
    key: "{{ base_admin_keys | join('\n') }}"
    exclusive: true
  # In check mode on a bare node the user does not exist.
  when: not ansible_check_mode or __base_admin.home is defined

- name: Let the administrators use sudo
  mail.ha.deploy:
    files:
      - {path: /etc/sudoers.d/ha-mail, template: sudoers.j2, mode: '0440', validate: visudo -cf %s, secret: false}
    watch: ["{{ __base_admin.home | default('/home/' ~ base_admin_user) }}/.ssh/authorized_keys"]
    probes:
      - getent passwd {{ base_admin_user | quote }} | grep -q ':/bin/bash$'
      - getent shadow {{ base_admin_user | quote }} | grep -qF ':*:'

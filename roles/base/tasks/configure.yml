- name: Read which login has the role's sudo rule
  ansible.builtin.command:
    argv: [sed, -n, 's/ ALL=(ALL) NOPASSWD: ALL$//p', /etc/sudoers.d/ha-mail]
  register: __base_sudo_rule
  changed_when: false
  check_mode: false
  failed_when: __base_sudo_rule.rc not in [0, 2] # 2: no such file

- name: Check that a login which the inventory no longer has can be closed
  ansible.builtin.include_tasks: check_former_login.yml
  when: __base_former_login | length > 0

# The packages may come from a mirror that only the site's own name servers know.
- name: Configure the name servers first
  ansible.builtin.import_tasks: name_servers.yml

- name: Look for cloud-init
  ansible.builtin.stat:
    path: /etc/cloud/templates/hosts.debian.tmpl
    get_checksum: false
    get_mime: false
    get_attributes: false
  register: __base_cloud_init

- name: Deploy the base system
  mail.ha.deploy:
    packages: "{{ __base_packages }}"
    programs: [check-clock]
    files:
      - {path: [/etc/ha-mail, /etc/systemd/journald.conf.d], state: directory}
      - {path: /etc/hosts, template: hosts.j2}
      # A hoster's manage_etc_hosts cannot be overridden on the node, and renders this file at every boot.
      - {path: /etc/cloud/templates/hosts.debian.tmpl, template: hosts.j2, when: "{{ __base_cloud_init.stat.exists }}"}
      - {path: /etc/apt/apt.conf.d/60ha-mail, template: apt.conf.j2}
      - {path: /etc/chrony/sources.d/ha-mail.sources, template: chrony-sources.j2}
      - {path: /etc/default/chrony, template: chrony-default.j2}
      - {path: /etc/systemd/journald.conf.d/ha-mail.conf, template: journald.conf.j2}
      # With notify, because restart_on leaves out a unit that has failed on an earlier value.
      - {path: /etc/sysctl.d/60-ha-mail.conf, template: sysctl.conf.j2, notify: Apply kernel settings}
    units:
      - {name: chrony.service, restart_on: [/etc/chrony/sources.d/ha-mail.sources, /etc/default/chrony]}
      - {name: [apt-daily.timer, apt-daily-upgrade.timer]}
      - {name: systemd-journald.service, state: unmanaged, restart_on: [/etc/systemd/journald.conf.d/ha-mail.conf]}
      - name: systemd-sysctl.service
        state: unmanaged
        restart_on: [/etc/sysctl.d/60-ha-mail.conf]
        restart_handler: Apply kernel settings
    watch: "{{ ['/etc/cloud/templates/hosts.debian.tmpl'] + (['/etc/resolv.conf'] if base_nameservers else []) }}"
    probes:
      - test "$(uname -n)" = {{ base_hostname | quote }} && grep -qxF {{ base_hostname | quote }} /etc/hostname

- name: Set the host name
  ansible.builtin.hostname:
    name: "{{ base_hostname }}"

- name: Set up the administrators' login
  ansible.builtin.include_tasks: administrators.yml
  when: base_admin_keys | length > 0 or __base_former_login | length > 0

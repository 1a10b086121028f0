# What Debian's installer or its cloud image leaves. Only once, because site.yml then changes the node.
# The installer omits sudo if root has a password.
- name: Finish the installation
  ansible.builtin.shell:
    creates: /etc/lab-stock
    executable: /bin/bash
    cmd: |
      set -euo pipefail
      export DEBIAN_FRONTEND=noninteractive
      id admin || useradd --create-home --shell /bin/bash --groups sudo admin
      install -d -o admin -m 700 ~admin/.ssh
      install -o admin -m 600 /root/.ssh/authorized_keys ~admin/.ssh/authorized_keys
      printf '127.0.0.1 localhost\n127.0.1.1 {{ inventory_hostname }}\n' >/etc/hosts
      chpasswd
      rm /etc/ssh/ssh_host_*
      ssh-keygen -A
      systemctl reload ssh
      {% if lab_stock == 'installer' %}
      apt-get -qq install exim4 </dev/null
      systemctl start exim4
      echo 'nameserver {{ hostvars.outside.lab_wan_address }}' >/etc/resolv.conf
      {% else %}
      mkdir -p /etc/systemd/resolved.conf.d
      printf '[Resolve]\nDNS={{ hostvars.outside.lab_wan_address }}\nFallbackDNS=\n' \
          >/etc/systemd/resolved.conf.d/hoster.conf
      apt-get -qq install sudo systemd-resolved libnss-resolve libnss-myhostname ifupdown- </dev/null
      ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
      systemctl restart systemd-resolved
      find /var/lib/apt/lists /var/cache/apt -type f -delete
      {% endif %}
      echo {{ lab_stock }} >/etc/lab-stock
    stdin: "admin:{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/ssh/sudo') }}"

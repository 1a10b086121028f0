# Not an entry of deploy, which would take it for drift when role unbound replaces the file.
- name: Configure the name servers
  ansible.builtin.template:
    src: resolv.conf.j2
    dest: /etc/resolv.conf
    mode: '0644'
  # Role unbound has taken the file over if it names only this node.
  when: base_nameservers | length > 0 and ansible_facts['dns']['nameservers'] | default([]) != ['127.0.0.1']

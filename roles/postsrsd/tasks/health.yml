- name: Check that postsrsd answers
  ansible.builtin.command: /usr/local/sbin/ha-mail-postsrsd check
  register: __postsrsd_health
  until: __postsrsd_health is success
  retries: 10
  delay: 1
  changed_when: false

- name: Ask whether HAProxy answers
  ansible.builtin.uri:
    url: http://127.0.0.1:{{ haproxy_status_port }}/alive
    timeout: 5
  register: __haproxy_answer
  until: __haproxy_answer.status == 200
  retries: 10
  delay: 1
  failed_when: false # the next task fails, and says what to do

- name: Fail if HAProxy does not answer
  ansible.builtin.assert:
    that: __haproxy_answer.status == 200
    quiet: true
    fail_msg: >-
      HAProxy on {{ inventory_hostname }} answered '{{ __haproxy_answer.msg }}' at
      http://127.0.0.1:{{ haproxy_status_port }}/alive; expected was status 200. Look at: systemctl status haproxy;
      journalctl -u haproxy.

- name: Check that ha-mail-web.service answers
  ansible.builtin.uri:
    url: http://127.0.0.1:{{ haproxy_web_status_port }}/alive
    timeout: 5
  register: __haproxy_web_answer
  until: __haproxy_web_answer.status == 200
  retries: 10
  delay: 1
  when: haproxy_web

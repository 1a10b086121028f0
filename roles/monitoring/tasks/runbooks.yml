- name: Install the runbooks beside the status page
  ansible.builtin.template:
    src: runbooks.html.j2
    dest: "{{ __monitoring_directory }}/consoles/runbooks.html"
    owner: root
    group: root
    mode: '0644'
  diff: false # the whole document, on a new monitor

# If this run stops before the handler, the next one finds valid certificates, and knows from this file to reload.
- name: Note that the daemons have to reload
  ansible.builtin.copy:
    content: ''
    dest: "{{ __certificates_dir }}/reload-pending"
    mode: '0644'
  changed_when: true
  notify: Reload certificates

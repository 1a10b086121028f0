- name: Install the prober
  ansible.builtin.import_tasks: install.yml

- name: Look for this host's history of outages
  ansible.builtin.stat:
    path: "{{ __prober_state }}/current.jsonl"
    get_checksum: false
  register: __prober_own_history

- name: Inherit the history of another host
  ansible.builtin.import_tasks: inherit.yml
  when: not __prober_own_history.stat.exists

- name: Configure the prober
  ansible.builtin.import_tasks: configure.yml

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode

# A new or rebuilt monitor that began empty would forget past outages, and report a spent error budget as intact.
- name: Find the hosts that have a history of outages
  ansible.builtin.stat:
    path: "{{ __prober_state }}/current.jsonl"
    get_checksum: false
  delegate_to: "{{ item }}"
  loop: "{{ prober_history_hosts }}"
  register: __prober_histories
  ignore_unreachable: true

- name: Copy the most recent history
  when: __prober_sources | length > 0
  vars:
    __prober_sources: >-
      {{ __prober_histories.results | selectattr('stat.mtime', 'defined') | sort(attribute='stat.mtime')
         | map(attribute='item') | list }}
  block:
    # current.jsonl comes first, so a span that moves to history.jsonl meanwhile is read twice instead of never.
    - name: Read the history
      ansible.builtin.shell: cat {{ __prober_state | quote }}/*.jsonl
      delegate_to: "{{ __prober_sources | last | default(inventory_hostname) }}"
      register: __prober_history
      check_mode: false
      changed_when: false

    - name: Create the directory of the history
      ansible.builtin.file:
        path: "{{ __prober_state }}"
        state: directory
        owner: ha-mail-prober
        group: ha-mail-prober
        mode: '0755'

    - name: Write the history
      ansible.builtin.copy:
        content: "{{ __prober_history.stdout }}\n"
        dest: "{{ __prober_state }}/history.jsonl"
        owner: ha-mail-prober
        group: ha-mail-prober
        mode: '0644'
        force: false
      diff: false

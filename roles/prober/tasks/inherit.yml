# A new, rebuilt or returning monitor would otherwise lack past outages, and report a spent error budget as intact.
# current.jsonl comes first, so a span that moves to history.jsonl meanwhile is read twice instead of never.
- name: Read the histories of outages
  ansible.builtin.shell: set -- {{ __prober_history_directory | quote }}/*.jsonl; test ! -e "$1" || cat "$@" || exit 3
  delegate_to: "{{ item }}"
  loop: "{{ prober_history_hosts }}"
  register: __prober_histories
  ignore_unreachable: true
  changed_when: false
  # An unreadable history is an error. A host that cannot run the command counts as unreachable.
  failed_when: __prober_histories.rc | default(0) == 3

- name: Take over the histories
  when: __prober_sources | length > 0
  vars:
    __prober_sources: >-
      {{ __prober_histories.results | selectattr('stdout', 'defined') | selectattr('stdout')
         | items2dict(key_name='item', value_name='stdout') }}
  block:
    # The unit comes later, because it marks the histories as inherited.
    - name: Install the prober without its unit
      ansible.builtin.import_tasks: configure.yml
      vars: {__prober_inheriting: true}

    - name: Create the directory of the history
      ansible.builtin.file:
        path: "{{ __prober_history_directory }}"
        state: directory
        owner: ha-mail-prober
        group: ha-mail-prober
        mode: '0755'

    - name: Merge the histories
      ansible.builtin.command:
        cmd: runuser -u ha-mail-prober -- /usr/local/lib/ha-mail/prober inherit
        stdin: "{{ __prober_sources | to_json }}"
      changed_when: true

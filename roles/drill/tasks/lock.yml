# The lock belongs to the process that runs this play, which is the parent of the one that runs a lookup.
- name: Name this drill
  ansible.builtin.set_fact:
    __drill_name: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}-{{ drill_fault }}"
    __drill_hit: []
    __drill_verdicts: []
    __drill_process: "{{ lookup('ansible.builtin.pipe', \"sed -n 's/^PPid:[[:space:]]*//p' /proc/$PPID/status\") }}"

- name: Take the lock
  ansible.builtin.command:
    argv: ["{{ role_path }}/files/one-drill", take, "{{ drill_evidence_dir }}/lock", "{{ __drill_process }}", "{{ __drill_name }}"]
  register: __drill_lock
  changed_when: true
  failed_when: false

- name: Check that no other drill is running
  ansible.builtin.assert:
    that: __drill_lock.rc == 0
    fail_msg: Another drill is running, {{ __drill_lock.stdout }}; wait for its end.
    quiet: true

- name: Create the directory for the evidence
  ansible.builtin.file:
    path: "{{ __drill_evidence }}"
    state: directory
    mode: '0755'

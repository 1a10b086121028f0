# Proves now that the backups can be restored: some mailboxes and the directory come back for real, on the backup host, and are compared with the service.
# The backup hosts do that by themselves every night.
#   ansible-playbook -i inventories/mysite playbooks/prove-restore.yml
# The result is in mail_state_dir/backups/HOST.html, as JSON in HOST.json and as JUnit in HOST.xml.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_one_of: backups:!mailservers:!databases

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: Verify that backups can be restored
  hosts: backups:!mailservers:!databases
  gather_facts: false
  tasks:
    - name: With two sites, check the mode of this one
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_operation: A restore test
        site_modes: [active]

    # A test that is killed, or that finds its site not active, leaves the result of the one before.
    - name: Read the previous result
      ansible.builtin.command: runuser -u ha-mail-backup -- /usr/local/lib/ha-mail/backup show
      register: __prove_before
      changed_when: false
      check_mode: false

    - name: Restore and compare, which you can watch there with journalctl -fu ha-mail-prove-restore
      ansible.builtin.command: systemctl start ha-mail-prove-restore.service # noqa: command-instead-of-module
      async: 86400
      poll: 5
      changed_when: true
      failed_when: false # judged below
      when: not ansible_check_mode

    - name: Read the result
      ansible.builtin.command: runuser -u ha-mail-backup -- /usr/local/lib/ha-mail/backup show
      register: __prove_shown
      changed_when: false
      check_mode: false

    - name: Read it as people do
      ansible.builtin.command: runuser -u ha-mail-backup -- /usr/local/lib/ha-mail/backup show --as text
      register: __prove_text
      changed_when: false
      check_mode: false

    - name: Create the directory for results
      ansible.builtin.file:
        path: "{{ mail_state_dir }}/backups"
        state: directory
        mode: '0700'
      delegate_to: localhost
      become: false

    - name: Save it
      ansible.builtin.copy:
        content: "{{ item.content }}"
        dest: "{{ mail_state_dir }}/backups/{{ inventory_hostname }}.{{ item.type }}"
        mode: '0600'
      loop:
        - {type: html, content: "{{ lookup('ansible.builtin.template', '../roles/backup/templates/proof.html.j2') }}"}
        - {type: json, content: "{{ __prove_result | to_nice_json }}\n"}
        - type: xml
          content: |
            <testsuite name="restore from {{ inventory_hostname }}" tests="1" failures="{{ (__prove_result.problems | length > 0) | int }}"
                       time="{{ __prove_result.seconds }}" timestamp="{{ __prove_result.began }}">
              <testcase name="directory and {{ __prove_result.mailboxes | length }} mailboxes" time="{{ __prove_result.seconds }}">
            {% for problem in __prove_result.problems %}
                <failure message="{{ problem | escape }}"/>
            {% endfor %}
              </testcase>
            </testsuite>
      loop_control:
        label: "{{ item.type }}"
      delegate_to: localhost
      become: false
      vars: &result
        __prove_none: {began: '', seconds: 0, mailboxes: [], problems: [No restore test has run yet.]}
        __prove_aborted: {problems: ['The restore test ended without a result. See "journalctl -u ha-mail-prove-restore".']}
        __prove_previous: "{{ (__prove_before.stdout | from_json).proof | default(__prove_none) }}"
        __prove_last: "{{ (__prove_shown.stdout | from_json).proof | default(__prove_none) }}"
        __prove_result: >-
          {{ __prove_last if ansible_check_mode or __prove_last.began != __prove_previous.began
             else __prove_none | combine(__prove_aborted) }}

    - name: Tell the next job how it went
      ansible.builtin.set_stats:
        data: {prove_restore_result: {healthy: "{{ __prove_result.problems | length == 0 }}", problems: "{{ __prove_result.problems }}"}}
      vars: *result

    - name: Check that everything came back
      ansible.builtin.assert:
        that: __prove_result.problems | length == 0
        fail_msg: "{{ __prove_result.problems | join(' ') }}"
        quiet: true
      vars: *result

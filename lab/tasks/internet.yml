# See lab/internet/README.md.
- name: Install the programs of the lab's Internet
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: /opt/lab/internet/
    mode: '0644'
  loop: "{{ query('ansible.builtin.fileglob', playbook_dir ~ '/../lab/internet/*.py') }}"
  loop_control:
    label: "{{ item | basename }}"

- name: Publish the DNS records, and run the lab's Internet
  ansible.builtin.command:
    cmd: python3 -m internet setup
    chdir: /opt/lab
    stdin: "{{ lookup('ansible.builtin.template', '../lab/templates/internet.yml.j2') | from_yaml | to_json }}"
  register: __lab_internet
  changed_when: __lab_internet.rc == 0 and (__lab_internet.stdout | from_json).changed

- name: Keep the trust anchors on the control node
  delegate_to: localhost
  when: not ansible_check_mode
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  block:
    - name: Create the directory of the trust anchors
      ansible.builtin.file:
        path: "{{ mail_secrets_dir }}/internet"
        state: directory
        mode: '0700'

    - name: Write the trust anchors
      ansible.builtin.copy:
        content: "{{ (__lab_internet.stdout | from_json).files[item] }}"
        dest: "{{ mail_secrets_dir }}/internet/{{ item }}"
        mode: '0600'
      loop: [root.ds, roots.crt]

# Writes mail_state_dir/architecture.html: the site's diagram, contacts, addresses, failure domains and objectives, to
# be printed and read while everything is down. It connects to no host, and the page contains no secrets.
#   ansible-playbook -i inventories/mysite playbooks/show-architecture.yml
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_one_of: mailservers[0]

- name: Describe the site
  # The site's variables are the same on all hosts, so one host is enough.
  hosts: mailservers[0]
  gather_facts: false
  vars:
    __show_architecture_file: "{{ mail_state_dir }}/architecture.html"
  tasks:
    - name: Create the state directory
      ansible.builtin.file:
        path: "{{ mail_state_dir }}"
        state: directory
        mode: u+rwx
      delegate_to: localhost

    - name: Write the page
      ansible.builtin.template:
        src: architecture.html.j2
        dest: "{{ __show_architecture_file }}"
        mode: '0640'
      delegate_to: localhost
      vars:
        __show_architecture_losses: "{{ (groups | mail.ha.spof_report(hostvars, __show_architecture_facts)).losses }}"
        __show_architecture_facts:
          # Any load balancer serves at its own public address.
          vips: "{{ [{'name': 'public', 'holders': __loadbalancer_order}] if __overlay else __vips }}"
          seats: "{{ __seats }}"
          store:
            engine: "{{ 'replicated' if __replicated and not __moving else mail_store_engine | default('glusterfs') }}"
          accepting: "{{ 2 if __queue_uncopied | string in ['0', '0.0'] else 1 }}"
          # The rest affects only parts of the report that the page does not show.
          synchronous_standbys: 1
          nameservers: []
          ntp_servers: []
          uplinks: 0
          own_authority: true
          allow_all: true
          accepted: []
        __show_architecture_backups:
          times: "{{ backup_times }}"
          keep: "{{ backup_keep }}"
          directory_days: "{{ backup_directory_days }}"
          places: "{{ backup_places }}"

    - name: Show where the page is
      mail.ha.show:
        text: "{{ 'Would write' if ansible_check_mode else 'Open and print' }} {{ __show_architecture_file }}"

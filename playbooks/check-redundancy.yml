# Calculates from the inventory what would be lost and what would be left without each host, each rack and each site, and lists what
# exists only once (N+1).
#   -e check_redundancy_format=json          the whole report as JSON
#   -e check_redundancy_picture=FILE.md      also writes a Mermaid diagram
# Fails if a service has a single point of failure that is not listed in mail_accepted_single_points. It connects to no host, except to read which
# mailservers hold the seats of a replicated store that has been set up.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Read the stored placement
  # Without a connection of its own, because it sends tasks to nodes.
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Query the mail servers if the site's secrets exist
      when: __replicated | default(false) and (mail_secrets_dir | default('') ~ '/login_guard') is file
      block:
        - name: Query the mail servers
          ansible.builtin.include_role:
            name: replicator
            tasks_from: stored

        - name: Report that the placement is assumed
          mail.ha.show:
            text: No mailserver returned a stored placement, so the seats are placed as for a new site.
          when: __replicator_stored | length == 0 and check_redundancy_format | default('text') == 'text'

- name: Check that any single part can fail
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    # The site's variables, as the hosts see them.
    __check_redundancy_node: "{{ hostvars[(groups['mailservers'] | default([]) + groups['all'])[0]] }}"
    # A public address has one holder.
    __check_redundancy_public: >-
      {{ dict(__check_redundancy_balancers | map(attribute='public_address') | zip(__check_redundancy_balancers | map(attribute='name') | batch(1)))
         | dict2items(key_name='name', value_name='holders') }}
    __check_redundancy_balancers: "{{ __overlay_members | selectattr('name', 'in', groups['loadbalancers'] | default([])) }}"
    __check_redundancy_facts:
      vips: "{{ __vips + __check_redundancy_public }}"
      seats: "{{ __seats }}"
      store: {engine: "{{ 'replicated' if __replicated and not __moving else __check_redundancy_node.mail_store_engine | default('glusterfs') }}"}
      accepting: "{{ 2 if __queue_uncopied | string in ['0', '0.0'] else 1 }}"
      synchronous_standbys: "{{ __check_redundancy_node.postgresql_patroni_synchronous_node_count | default(1) | int }}"
      nameservers: "{{ __check_redundancy_node.mail_nameservers | default([]) }}"
      ntp_servers: "{{ __check_redundancy_node.mail_ntp_servers | default([]) }}"
      uplinks: "{{ __check_redundancy_node.mail_firewall.zones | default([]) | map(attribute='uplinks', default=[]) | map('length') | sum }}"
      own_authority: true
      allow_all: "{{ __check_redundancy_node.mail_allow_single_points | default(false) | bool }}"
      accepted: "{{ __check_redundancy_node.mail_accepted_single_points | default([]) }}"
  tasks:
    - name: Refuse a format that does not exist
      ansible.builtin.assert:
        that: check_redundancy_format | default('text') in ['text', 'json']
        quiet: true
        fail_msg: "check_redundancy_format: found '{{ check_redundancy_format | default('text') }}', expected text or json; give one of them."

    # Saved as a fact, because a variable would be calculated again at every use.
    - name: Simulate the loss of each host, rack and site
      ansible.builtin.set_fact:
        __check_redundancy: "{{ groups | mail.ha.spof_report(hostvars, __check_redundancy_facts) }}"

    - name: Print the report
      mail.ha.show:
        text: >-
          {{ __check_redundancy | dict2items | rejectattr('key', 'in', ['text', 'picture']) | items2dict
             if check_redundancy_format | default('text') == 'json' else __check_redundancy.text.splitlines() }}

    - name: Write the diagram
      ansible.builtin.copy:
        content: "{{ __check_redundancy.picture }}"
        dest: "{{ check_redundancy_picture }}"
        mode: '0644'
      when: check_redundancy_picture is defined

    - name: Give the result to the next job
      ansible.builtin.set_stats:
        data:
          check_redundancy_result:
            healthy: "{{ __check_redundancy.failures | length == 0 }}"
            problems: "{{ __check_redundancy.failures | length }}"
            first_problem: "{{ __check_redundancy.failures | first | default('') }}"

    - name: Fail on single points of failure that were not accepted
      ansible.builtin.assert:
        that: __check_redundancy.failures | length == 0
        quiet: true
        fail_msg: "{{ __check_redundancy.failures | join('\n') }}"

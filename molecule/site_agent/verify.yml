# Needs LAYOUT=two-sites, with site_a active.
- name: Verify the site agent of an active site
  hosts: mailservers[0]
  gather_facts: false
  vars:
    __seat: "{{ __seats | selectattr('holders.0', 'equalto', inventory_hostname) | first }}"
  tasks:
    - name: Read the state
      ansible.builtin.include_role:
        name: site_agent
        tasks_from: state

    - name: Check that the site is active, and has a standby
      ansible.builtin.assert:
        that: __site_mode == 'active' and __site_state.standby and __site_state.other_up

    - name: Stop the agent for longer than its ticket
      block:
        - name: Stop the agent
          ansible.builtin.systemd_service: {name: ha-mail-site.service, state: stopped}

        - name: Wait until the kernel has removed the ticket
          ansible.builtin.command: nft list table inet ha_mail_site
          register: __table
          changed_when: false
          until: "'expires' not in __table.stdout"
          retries: 30
          delay: 1

        - name: Wait until another mail server has the seat
          ansible.builtin.command: /usr/local/lib/ha-mail/replicator status --json
          register: __copies
          changed_when: false
          until: (__copies.stdout | from_json).seats[__seat.name].primary not in ['', inventory_hostname]
          retries: 10
          delay: 1
      always:
        - name: Start the agent
          ansible.builtin.systemd_service: {name: ha-mail-site.service, state: started}

    - name: End the hold-down
      ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses failback
      register: __failback
      changed_when: __failback.stdout | length > 0

    - name: Wait until the node serves the seat again
      ansible.builtin.command: /usr/local/lib/ha-mail/replicator status --json
      register: __copies
      changed_when: false
      until: (__copies.stdout | from_json).seats[__seat.name].serving
      retries: 90
      delay: 1

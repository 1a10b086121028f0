# Starts the lab: image, networks and containers of the nodes, then the host `outside`, which plays the Internet around them.
#   LAB=name      which lab (each has its own containers and address ranges); by default "lab"
#   -e lab_only=mail1,mail2   only these nodes
# In a layout of two sites it starts the hosts of one inventory; lab/make-lab runs it with both.
- name: 1. Containers and networks of the lab
  hosts: localhost
  tags: [containers] # lab/snapshot needs no more
  gather_facts: false
  vars_files: [../lab/vars.yml]
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Start the nodes
      ansible.builtin.include_tasks: ../lab/tasks/nodes.yml

- name: 2. The Internet around the cluster
  hosts: outside
  gather_facts: false
  vars_files: [../lab/vars.yml]
  tasks:
    - name: Set up name service and the foreign mail exchanger
      ansible.builtin.include_tasks: ../lab/tasks/outside.yml
      when: inventory_hostname in (lab_only | default(groups['all'] | join(','))).split(',')

- name: 3. The hoster's router, machines as a hoster delivers them, and their trust store
  hosts: all:!firewalls
  gather_facts: false
  vars_files: [../lab/vars.yml]
  tasks:
    - name: Set up the router or the machine
      ansible.builtin.include_tasks: ../lab/tasks/{{ 'stock' if lab_stock is defined else 'router' }}.yml
      when:
        - lab_stock is defined or lab_drops_vrrp | default(false)
        - inventory_hostname in (lab_only | default(groups['all'] | join(','))).split(',')

    - name: Set up the link between two sites
      ansible.builtin.include_tasks: ../lab/tasks/site-delay.yml
      when:
        - __lab_sites is defined and lab_forwards | default(false)
        - inventory_hostname in (lab_only | default(groups['all'] | join(','))).split(',')

    - name: Trust the lab's public CA
      ansible.builtin.import_tasks: ../lab/tasks/trust.yml
      when:
        - __internet
        - inventory_hostname in (lab_only | default(groups['all'] | join(','))).split(',')
        - (mail_secrets_dir ~ '/internet/roots.crt') is file # not in a partial lab without `outside`

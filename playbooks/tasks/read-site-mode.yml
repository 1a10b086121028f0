- name: Read the mode of the site
  ansible.builtin.include_role:
    name: site_agent
    tasks_from: state
    apply: {tags: [always]}
  when: __two_sites

# Without one, the replicator and the queue journal would take the site for closed.
- name: Check that the node has a site agent
  ansible.builtin.assert:
    that: __site_state | length > 0
    fail_msg: No site agent answers on {{ inventory_hostname }}, expected one. Run mail.ha.site without tags.
    quiet: true
  when: __two_sites and not ansible_check_mode

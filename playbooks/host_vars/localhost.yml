# No task uses sudo on the control node. The keyword `become: false` is not enough: a site's ansible_become in
# group_vars/all applies to localhost too, and a variable overrides a keyword. A host variable overrides both, and -b.
ansible_become: false
# -e ansible_become=true overrides even that, but Ansible does not run sudo to become the user that it already is.
ansible_become_user: "{{ lookup('ansible.builtin.pipe', 'id -un') }}"

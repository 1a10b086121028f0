# Where the control node keeps saved firewall configurations, drill evidence, reports and logs. A reinstall deletes
# everything inside an installed collection, which is recognized by its MANIFEST.json.
mail_state_dir: >-
  {{ [__state_site_dir, 'state'] | path_join if (__state_collection_dir ~ '/MANIFEST.json') is file
     else __state_collection_dir ~ '/.cache' }}
__state_collection_dir: "{{ playbook_dir | realpath | dirname }}"
# The directory of ansible.cfg if the inventory is below it, or else the parent of the inventory: Ansible would read a
# directory inside the inventory as hosts.
__state_site_dir: >-
  {{ __state_config | dirname
     if __state_config | basename == 'ansible.cfg' and __state_config | dirname not in ansible_inventory_sources
        and (inventory_dir ~ '/').startswith(__state_config | dirname ~ '/')
     else inventory_dir | normpath | dirname }}
__state_config: "{{ ansible_config_file | default('', true) }}"

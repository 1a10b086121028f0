# For add-site.yml, which starts it with the other site's inventory: checks that both inventories describe one pair.
- name: Check the inventory
  ansible.builtin.import_playbook: check-inventory.yml

- name: Compare the inventories of both sites
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that this is the expected site, with the same shared settings
      ansible.builtin.assert:
        that: __sites_expected is undefined or (__site.name | default('') == __sites_expected.site and not __sites_differing)
        fail_msg: >-
          Found the site '{{ __site.name | default('') }}' with other values of
          [{{ __sites_differing | join(', ') }}], expected {{ __sites_expected.site }} with the same ones as the
          running site. Keep them in one file for both inventories. Nothing was changed.
        quiet: true
      vars:
        __sites_differing: >-
          {{ __sites_shared | dict2items | difference(__sites_expected.shared | dict2items) | map(attribute='key')
             | intersect(__sites_expected.shared) | sort }}

# Only a warning, because the upgrade may be the repair.
- name: Read the measured availability
  ansible.builtin.import_tasks: read-availability.yml

- name: Warn that the error budget is spent
  mail.ha.show:
    text:
      - >-
        WARNING: the error budget is spent. Found {{ __upgrade_budget.spent_seconds | round | int }} s of outage in the
        last 365 days, expected less than {{ __upgrade_budget.seconds | int }} s.
      - Consider postponing upgrades that are not urgent. mail.ha.show_availability lists the outages.
  vars:
    __upgrade_budget: "{{ (__availability.stdout | from_json).report.budget }}"
  when: __availability.rc | default(1) == 0 and __upgrade_budget.is_spent

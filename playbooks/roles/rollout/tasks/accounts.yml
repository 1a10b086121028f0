- name: Create the probe accounts, if the directory takes changes
  run_once: true
  block:
    - name: Create the probe accounts
      ansible.builtin.import_role: {name: prober, tasks_from: reconcile}
      vars:
        __prober_account_password: "{{ __rollout_password }}"
      ignore_unreachable: true
      # A site that is down must still be repaired. The check that follows shows whether the accounts work.
      ignore_errors: true # noqa: ignore-errors

    - name: Do that only once in a run
      ansible.builtin.set_fact:
        __rollout_accounts_tried: true

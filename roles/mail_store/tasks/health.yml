- name: Check that the store is healthy
  block:
    - name: Wait until the store can be written, and with GlusterFS until all nodes and bricks are online and healed
      mail.ha.mail_store_info:
        engine: "{{ __mail_store_kind }}"
        path: "{{ mail_store_path }}"
        source: "{{ mail_store_mounted_source }}"
        volume: "{{ __mail_store_volume if __mail_store_kind == 'glusterfs' else omit }}"
      register: __mail_store_health
      until: not __mail_store_health.problems
      # GlusterFS may need time to heal; a file system that the site mounts works at once or not at all.
      retries: "{{ (mail_store_health_timeout | int / 2) | int if __mail_store_kind == 'glusterfs' else 5 }}"
      delay: 2
  rescue:
    - name: Fail if the store is not healthy
      ansible.builtin.fail:
        msg: >-
          The mail store {{ mail_store_path }} is not healthy.
          Found: {{ (__mail_store_health.problems | default([])) | join('; ') or __mail_store_health.msg | default('no answer') }}.
          Expected: a mounted file system that takes a write within {{ mail_store_probe_deadline }} s{{
            ', all peers connected, all bricks online, nothing to heal' if __mail_store_kind == 'glusterfs' else '' }}.
          {{ 'Look at "systemctl status mail-store glusterd" and "gluster volume status ' ~ mail_store_gluster_volume
             ~ '". Files that still heal after a long outage only need time: run again.'
             if __mail_store_kind == 'glusterfs' else 'Look at the disk of this directory.' if __mail_store_kind == 'local' else
             'Mount the shared file system there before this role runs (one of the types ' ~ mail_store_mounted_types | join(', ')
             ~ '), with its root writable for uid ' ~ mail_store_uid ~ '.' }}

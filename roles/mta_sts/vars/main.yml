__mta_sts_removing: "{{ __mta_sts_state | default('present') == 'absent' }}"

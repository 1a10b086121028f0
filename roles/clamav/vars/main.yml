__clamav_removing: "{{ __clamav_state | default('present') == 'absent' }}"
# With room for the headers that Postfix adds.
__clamav_limit_mb: "{{ clamav_message_size_limit | int // 1048576 + 10 }}"

DOCUMENTATION:
  name: upgrade_seconds_left
  short_description: Tell how long a maintenance window is still open
  version_added: 0.13.0
  author: ha-mail
  description: Outside of the window it is 0. What is no window, or an empty one, is refused.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: now
  options:
    _input:
      description: Two times of the day, such as C(22:00-05:00).
      type: str
      required: true
    now:
      description: The time, as the function now gives it.
      type: raw
      required: true

EXAMPLES: |
  seconds: "{{ '22:00-05:00' | mail.ha.upgrade_seconds_left(now()) }}"

RETURN:
  _value:
    description: The seconds.
    type: int

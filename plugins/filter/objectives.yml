DOCUMENTATION:
  name: objectives
  short_description: Calculate all timers of a site from its objectives
  version_added: 0.2.0
  author: ha-mail
  positional: shared
  description:
    - Turns recovery times into the timers of VRRP, HAProxy, Patroni and the mail store, which depend on each other. For each failure it
      also returns the longest time until services answer again, with its parts.
    - An objective that cannot be met is an error. The message names the part that takes too long.
  options:
    _input:
      description:
        - C(rto) maps services (C(smtp), C(submission), C(imap), C(directory_write), C(site)) to seconds, C(rpo) maps kinds of data
          (C(queue), C(mailbox), C(directory), C(site)) to seconds or to a keyword where no time is guaranteed.
        - Everything has a default, so C({}) is enough.
      type: dict
      required: true
    shared:
      description: Whether the mailservers share a store. Else each mailbox lies on two of them, and a lost node stalls nobody.
      type: bool
      default: true
      version_added: 0.14.0

EXAMPLES: |
  keepalived_advert_interval: "{{ (mail_objectives | mail.ha.objectives).timers.keepalived_advert_interval }}"

RETURN:
  _value:
    description:
      - C(objectives), the complete objectives.
      - C(timers), values by role variable, in the unit of that variable, C(dns_ttl) in seconds, and the C(site_*) timers of a second site.
      - C(failures), a list of C(fault), C(service), C(worst) (seconds, null where nothing ends it), C(objective), C(allowed) (seconds),
        C(verdict) (C(met), C(exceeded), C(open)), C(terms) (C(name), C(seconds), C(source)), C(note) and C(grace) (seconds that what
        is not met may take beyond its worst case, or beyond the failure itself where nothing ends it; null where it is met).
    type: dict

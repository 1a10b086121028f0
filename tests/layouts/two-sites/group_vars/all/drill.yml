# site_b links to this file.
drill_line_commands:
  cut: "{{ __lab_site_link }} cut"
  restore: "{{ __lab_site_link }} restore"
__lab_site_link: "LAB={{ lab_name }} {{ (__lab_layout | dirname | dirname | dirname ~ '/lab/site-link') | quote }}"

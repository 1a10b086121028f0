clamav_packages: [clamav-daemon, clamav-freshclam]
clamav_freshclam: true
clamav_private_mirror: ''
clamav_signatures: []

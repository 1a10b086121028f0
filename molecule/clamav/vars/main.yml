clamav_freshclam: false
clamav_signatures: ['Lab.Virus:0:*:68612d6d61696c2d6c61622d7669727573']

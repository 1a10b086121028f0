# postsrsd is frozen: forwards on its node wait, and other mail does not.
__drill_where: mailserver
__drill_break: systemctl kill --signal=STOP postsrsd
__drill_mend: systemctl kill --signal=CONT postsrsd
__drill_alerts: {}

# HAProxy stands still: the kernel still takes connections for it, nobody answers them.
__drill_where: loadbalancer
__drill_break: systemctl kill --signal=STOP haproxy
__drill_mend: systemctl kill --signal=CONT haproxy
# At a hoster the address stays with its node, and the prober's connections to it hang.
__drill_alerts: {AddressMoved: "{{ none if drill_own_addresses else 35 }}", CheckFailed check=haproxy: 90}
__drill_may_page: "{{ {'ServiceDown': 0, 'SeatDown': 0} if drill_own_addresses else {} }}"

# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a mailserver has to be able to carry when another one is gone."""

from __future__ import annotations

import math

# A phone, and a program on a desk with two folders open. Each IMAP session is a process of 5 MB.
SESSIONS_OF_A_PERSON = 3
MEGABYTES_OF_A_SESSION = 5
# Postfix, the database, the store and the system.
MEGABYTES_BESIDE = 1500
# What every mailserver gets, for it costs nothing until it is used.
LEAST = {"sessions": 1000, "login_clients": 2000}
USUAL_SEATS_PER_MAILSERVER = 4


def mailserver_size(accounts: int, mailservers: int, seats: int = 0, has_racks: bool = False) -> dict[str, int]:
    """Limits for one mailserver, while one of them is away.

    :param accounts: accounts that the site expects (mail_expected_accounts)
    :param seats: of the site; 0 for the usual number
    :param has_racks: replicas are in another rack, so one node may take all seats of a lost one
    :returns: ``sessions`` of IMAP, ``login_clients`` of one login process (there are two, which carry the sessions of other seats too), and the
        ``memory`` in MB that the node needs if all of them come
    """
    mailservers = max(1, mailservers)
    seats = seats or USUAL_SEATS_PER_MAILSERVER * mailservers
    # Seats move whole, so on a large site a few survivors take all the load of the lost node.
    own_seats = math.ceil(seats / mailservers)
    taken_seats = own_seats if has_racks else math.ceil(own_seats / max(1, mailservers - 1))
    people = math.ceil(accounts * min(seats, own_seats + taken_seats) / seats)
    sessions = people * SESSIONS_OF_A_PERSON
    return {
        "sessions": max(LEAST["sessions"], sessions),
        "login_clients": max(LEAST["login_clients"], sessions),
        "memory": MEGABYTES_BESIDE + sessions * MEGABYTES_OF_A_SESSION,
    }

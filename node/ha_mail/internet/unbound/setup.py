"""For role unbound.

unbound-setup try FILE   fail unless this configuration validates the root zone
unbound-setup on         make Unbound the node's only name server; prints "changed" unless it was
unbound-setup preview    print what "on" would print
unbound-setup off        return to the former name servers
"""

import sys

from ha_mail.internet.unbound import switch


def main() -> None:
    """Run a command."""
    match sys.argv[1:]:
        case ["try", path]:
            from ha_mail.internet.unbound import trial  # noqa: PLC0415 - "off" must work without dnspython

            trial.run(path)
        case ["on" | "preview" as command]:
            if not switch.is_on():
                if command == "on":
                    switch.turn_on()
                print("changed")
        case ["off"]:
            switch.turn_off()
        case _:
            sys.exit(__doc__)

"""Which backup host restore.yml reads from."""

from replicated_site import ReplicatedSite, plays_of


def test_it_is_the_first_in_the_inventory_that_answers(tmp_path):
    site = ReplicatedSite(tmp_path)
    connections = {"mail1": "local", "dead": "ssh", "old": "local", "new": "local"}
    site.write(
        "backups.yml",
        {
            "backups": {
                "hosts": {
                    name: {"ansible_connection": connection, "mail_address": f"192.0.2.{number}"}
                    for number, (name, connection) in enumerate(connections.items(), 1)
                }
            }
        },
    )
    find, check = plays_of("restore.yml", "1.", "2.")
    check["tasks"] = [{"ansible.builtin.debug": {"msg": "Candidates: {{ __restore_hosts | join(', ') }}."}}]
    code, output = site.play([find, check], ["mail1"], "-i", "backups.yml")
    assert code == 0 and "Candidates: old, new." in output, output

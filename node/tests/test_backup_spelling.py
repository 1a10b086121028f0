"""A restore takes addresses as the inventory spells them."""

from ha_mail.backup import words


def test_addresses_and_domains_are_respelt_as_in_the_directory():
    assert words.address(" Anna@B\u00fccher.example. ") == "anna@xn--bcher-kva.example"
    assert words.address("Example.ORG.") == "example.org"

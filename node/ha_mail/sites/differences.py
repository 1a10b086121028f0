"""The account changes that only a former active site has: its directory against that of the promotion. Pure."""

from __future__ import annotations

from typing import Any

Row = dict[str, Any]
Directory = dict[str, list[Row]]

# {table: (what a row is, the columns of its key; none: all of them)}
TABLES = {
    "domains": ("domain", ("name",)),
    "accounts": ("account", ("address",)),
    "account_forwards": ("forward", ()),
    "account_senders": ("sender address", ()),
    "aliases": ("alias", ("address",)),
    "alias_destinations": ("alias destination", ()),
}
# Password hashes leave the database only as digests. A pause is no change.
_ROW = (
    "to_jsonb(t) - '{pause,paused_until,administrator_password,imported_password}'::text[] "
    "|| jsonb_strip_nulls(jsonb_build_object('password', md5(to_jsonb(t) ->> 'password')))"
)
QUERY = "SELECT jsonb_build_object({})".format(
    ", ".join(
        f"'{table}', (SELECT coalesce(jsonb_agg({_ROW}), '[]') FROM mail.{table} t)" for table in (*TABLES, "mailboxes")
    )
)


def _by_key(directory: Directory, table: str) -> dict[str, Row]:
    return {
        " ".join(str(row[column]) for column in TABLES[table][1] or sorted(row)): row
        for row in directory.get(table, [])
    }


def _changes(before: Row, after: Row) -> str:
    columns = [column for column in sorted(before.keys() & after.keys()) if before[column] != after[column]]
    return ", ".join(column if column == "password" else f"{column} is {after[column]}" for column in columns)


def describe(base: Directory, former: Directory, active: Directory) -> list[str]:
    """One line for each change at the former site that the active one does not have too."""
    lines = []
    for table, (noun, _key) in TABLES.items():
        before, after, current = (_by_key(directory, table) for directory in (base, former, active))
        for key in sorted(before.keys() | after.keys()):
            if after.get(key) == current.get(key):
                continue
            if key not in before:
                lines.append(
                    f"{noun} {key} was added" + ("; the active site has another one" if key in current else "")
                )
            elif key not in after:
                lines.append(f"{noun} {key} was removed")
            elif changed := _changes(before[key], after[key]):
                lines.append(f"{noun} {key} was changed: {changed}")
    return lines


def own_mailboxes(base: Directory, former: Directory) -> list[str]:
    """The mailboxes that the former site created alone. The active one may give their names to other people."""
    return sorted({row["name"] for row in former["mailboxes"]} - {row["name"] for row in base["mailboxes"]})

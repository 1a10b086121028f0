"""message trace, with the search and the report of mail.ha.trace_message."""

import argparse
import dataclasses
import datetime
from collections.abc import Container

from ansible_collections.mail.ha.plugins.module_utils._trace.node_search import WORDS
from ansible_collections.mail.ha.plugins.plugin_utils._reports import mail_story, mail_story_text
from ha_mail import Problem
from ha_mail.help_desk import cluster, dates
from ha_mail.help_desk.desk import Desk, Outcome

SEARCH_SECONDS = 60
OPTIONS = ("--limit ", '--since "7 days ago"', "--json")


def visible(desk: Desk, stories: list[mail_story.Story], hosted: Container[str]) -> list[mail_story.Story]:
    """What the caller's users sent, and their share of what others sent.

    :param hosted: all domains of the site. Where the others put their mail, or send it on, is their own affair.
    """
    found = []
    for story in stories:
        fates, is_complete = [], desk.owns(story.login)
        for fate in story.fates:
            written_to = fate.original or fate.recipient
            is_of_others = not desk.owns(written_to) and written_to.rpartition("@")[2].lower() in hosted
            is_complete &= not is_of_others
            if desk.owns(fate.recipient) or desk.owns(written_to) or (desk.owns(story.login) and not is_of_others):
                fates.append(fate)
            elif desk.owns(story.login) and written_to not in [one.recipient for one in fates]:
                text = "by another domain of this site"
                fates.append(mail_story.Fate(written_to, mail_story.ACCEPTED, text, fate.time, fate.node))
        if is_complete:
            found.append(story)
        elif fates:
            # The log lines name the other recipients.
            found.append(dataclasses.replace(story, fates=fates, events=[]))
    return found


def trace(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Follow a message through all mail servers."""
    words = {name: text for name in WORDS if (text := (getattr(given, name) or "").strip())}
    if not words:
        raise Problem("expected at least one of --sender, --recipient, --subject and --message-id.")
    # Otherwise the answer that there are more would tell of the mail of others.
    if desk.domains and not any(desk.owns(words.get(name, "")) for name in ("sender", "recipient")):
        raise Problem(f"expected --sender or --recipient in one of your domains: {', '.join(desk.domains)}.")
    since = dates.past("--since", given.since, datetime.datetime.now(datetime.UTC))
    request = {**dict.fromkeys(WORDS, ""), "limit": given.limit, "timeout": SEARCH_SECONDS}
    start = f"@{since.timestamp():.0f}"
    first = cluster.ask_all(desk.settings, "trace", 3 * SEARCH_SECONDS, **request | words, since=start)
    question = mail_story.question(first.found)
    follow_up = {
        node: {**request, **question, "known": found["queue_ids"]}
        for node, found in first.found.items()
        if question["ids"]
    }
    second = cluster.ask_each(desk.settings, "trace", follow_up, 3 * SEARCH_SECONDS)
    answers = {node: [one[node] for one in (first.found, second.found) if node in one] for node in first.found}
    stories = mail_story.stories(answers)
    if desk.domains:
        with desk.reading() as cursor:
            cursor.execute("SELECT name FROM mail.domains")
            stories = visible(desk, stories, {name for (name,) in cursor.fetchall()})
    search = {"words": words, "since": given.since, "limit": given.limit}
    text = mail_story_text.screen(stories, search, first.found, {}, OPTIONS)
    data = {"messages": [dataclasses.asdict(story) for story in stories[: given.limit]]}
    problems = [f"{node}: {problem}" for node, found in answers.items() for one in found for problem in one["problems"]]
    return Outcome(text.split("\n"), data, missing=first.missing | second.missing, problems=problems)

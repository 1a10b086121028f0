"""Spans of good and bad time, and how they combine. Time that no span covers is unknown. Pure functions."""

import itertools
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

GOOD, BAD, UNKNOWN = "good", "bad", "unknown"


class Span(NamedTuple):
    """A period in one state. ``detail`` is the first error of a bad one."""

    start: float
    end: float
    state: str
    detail: str = ""


def clip(spans: Iterable[Span], start: float, end: float) -> list[Span]:
    """The parts within a period."""
    clipped = (span._replace(start=max(span.start, start), end=min(span.end, end)) for span in spans)
    return [span for span in clipped if span.start < span.end]


def seconds(spans: Iterable[Span], state: str) -> float:
    """The total time in a state, of spans that do not overlap."""
    return sum(span.end - span.start for span in spans if span.state == state)


def join(spans: Iterable[Span]) -> list[Span]:
    """Merge consecutive spans that touch and have the same state."""
    joined: list[Span] = []
    for span in spans:
        if joined and (joined[-1].end, joined[-1].state) == (span.start, span.state):
            joined[-1] = joined[-1]._replace(end=span.end)
        else:
            joined.append(span)
    return joined


def _slices(spans: Iterable[Span]) -> Iterator[tuple[Span, int]]:
    """Cut at every boundary. Yields each slice, bad if any span is, with the number of good spans that cover it."""
    waiting = sorted(spans, reverse=True)
    active: list[Span] = []
    for start, end in itertools.pairwise(sorted({time for span in waiting for time in (span.start, span.end)})):
        while waiting and waiting[-1].start <= start:
            active.append(waiting.pop())
        if active := [span for span in active if span.end > start]:
            worst = next((span for span in active if span.state == BAD), active[0])
            yield worst._replace(start=start, end=end), sum(span.state == GOOD for span in active)


def flatten(spans: Iterable[Span]) -> list[Span]:
    """Sort spans and remove overlaps, in which bad wins."""
    return join(span for span, _good in _slices(spans))


def all_of(parts: Sequence[Sequence[Span]]) -> list[Span]:
    """Bad while any of these flat timelines is bad, and good only while all are good."""
    return join(span for span, good in _slices(itertools.chain(*parts)) if span.state == BAD or good == len(parts))


def bad_outside(spans: Iterable[Span], periods: Iterable[tuple[float, float]]) -> list[Span]:
    """The bad time of a flat timeline that none of the periods covers."""
    slices = _slices([*spans, *(Span(start, end, GOOD) for start, end in periods)])
    return join(span for span, good in slices if not good)


def merge(monitors: Sequence[Sequence[Span]], resolution: float) -> list[Span]:
    """Combine what several monitors saw of one service.

    A short disagreement is bad, because the outage may have fallen between two probes of the other monitor. During
    one that is longer than ``resolution``, the other monitor's probes succeeded, so the fault was the first monitor's.
    """
    slices = _slices(itertools.chain(*monitors))
    spans = join(span._replace(state="disputed") if span.state == BAD and good else span for span, good in slices)
    for index, span in enumerate(spans):
        if span.state == "disputed" and span.end - span.start > resolution:
            spans[index] = Span(span.start, span.end, GOOD)
        elif span.state == "disputed":
            spans[index] = span._replace(state=BAD)
    return join(spans)

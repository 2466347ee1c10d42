"""A listing, and the property that its pages must have."""

import dataclasses
import typing
from collections.abc import Callable

PAGES_MAX = 400
PREFIX = "a common prefix"


class Entry(typing.NamedTuple):
    name: str
    detail: object = None  # tells entries of one name apart; or PREFIX


@dataclasses.dataclass
class Query:
    size: int
    prefix: str = ""
    delimiter: str = ""
    start: str = ""


@dataclasses.dataclass
class Listing:
    """page(query, token) gives a page's entries and the next token. `names` must be among the entries."""
    names: list
    page: Callable
    delete: Callable = None
    overwrite: Callable = None
    takes: str = ""  # of prefix, delimiter, and one kind of start: see selected()
    sizes: tuple = (1, 1, 2, 3, 5)
    size_max: int = 100
    is_sorted: bool = False  # by name; else only the same order for every page size is required


def pages(listing, query):
    token = None
    for _ in range(PAGES_MAX):
        entries, token = listing.page(query, token)
        yield entries
        if not token:
            return
    raise AssertionError(f"the pages of {query} do not end")


def everything(listing):
    return [entry for page in pages(listing, Query(listing.size_max)) for entry in page]


def random_query(listing, random):
    def piece():
        name = random.choice(listing.names)
        return random.choice(["", "", name, name[:random.randint(1, len(name))]])

    takes = listing.takes.split()
    return Query(random.choice(listing.sizes), piece() if "prefix" in takes else "",
                 random.choice(["", "/", "/", "-", "a/"]) if "delimiter" in takes else "",
                 piece() if {"marker", "after", "from"} & set(takes) else "")


def selected(listing, entries, query):
    """The model. A start "from" is listed, and one "after" is not. A "marker" also skips its common prefix."""
    found = {}
    for entry in entries:
        if not entry.name.startswith(query.prefix) or entry.name < query.start:
            continue
        if "after" in listing.takes and entry.name == query.start:
            continue
        if query.delimiter and (at := entry.name.find(query.delimiter, len(query.prefix))) >= 0:
            entry = Entry(entry.name[:at + len(query.delimiter)], PREFIX)
        if "marker" not in listing.takes or entry.name > query.start:
            found[entry] = None
    return list(found)


def check_pages(case, listing, query, change=None):
    """change(entry) is called for the entries of each page, before the next page is read. An entry that a change
    adds, or removes before its turn, may be listed or not."""
    before = everything(listing)
    expected, seen = selected(listing, before, query), []
    for page in pages(listing, query):
        case.assertLessEqual(len(page), query.size, query)
        seen += page
        for entry in page:
            if change and entry in before:
                change(entry)
    case.assertEqual(len(seen), len(set(seen)), f"{query} repeats an entry: {seen}")
    if change:
        left = selected(listing, everything(listing), query)
        seen = [entry for entry in seen if entry in expected or entry in before]
        expected = [entry for entry in expected if entry in seen or entry in left]
    case.assertEqual(seen, expected, query)


def check_listing(case, listing, random):
    names = [entry.name for entry in everything(listing)]
    case.assertLessEqual(set(listing.names), set(names))
    case.assertGreater(len(names), min(listing.sizes), "all entries fit on one page")
    if listing.is_sorted:
        case.assertEqual(names, sorted(names))
    for _ in range(25 if listing.takes else 2):
        check_pages(case, listing, random_query(listing, random))

    def on_own(change, share):
        return lambda entry: entry.name in listing.names and random.random() < share and change(entry)

    for change in filter(None, [listing.overwrite, listing.delete]):
        check_pages(case, listing, random_query(listing, random), on_own(change, 0.2))
        check_pages(case, listing, Query(min(listing.sizes)), on_own(change, 1))

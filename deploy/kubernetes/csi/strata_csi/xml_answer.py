"""The short XML answers to Strata's own calls, checked before they are parsed."""

import xml.etree.ElementTree as tree

BYTES_MAX = 1 << 20
MARKS_MAX = 2000  # tags and attributes together, and so the depth


def parse_answer(content: bytes) -> tree.Element:
    """ValueError for what is no XML in UTF-8, declares entities or passes a limit."""
    if len(content) > BYTES_MAX or content.count(b"<") + content.count(b"=") > MARKS_MAX:
        raise ValueError("the answer is too large")
    if b"<!" in content or b"\0" in content:
        raise ValueError("the answer has a declaration, or is not in UTF-8")
    try:
        return tree.fromstring(content.decode())
    except tree.ParseError as error:
        raise ValueError(f"the answer is no XML: {error}") from None

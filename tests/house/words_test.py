#!/usr/bin/env python3
"""Finds the words of retired_words.toml in the program's C++ code, and files that do not begin with a comment.
String literals are not checked: stored bytes, options, labels and messages keep their words."""

import functools
import pathlib
import re
import sys
import tomllib

import listing

PROGRAM = ("common/", "objstore/", "blockdev/", "strata/")
LISTS = tomllib.loads(pathlib.Path(__file__).with_name("retired_words.toml").read_text())
TOKEN = re.compile(r"""(?P<comment>//[^\n]*|/\*.*?\*/)
                       |R"(?P<end>\w*)\(.*?\)(?P=end)"|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)+'|\d[\w']*
                       |(?P<name>\w+)""", re.DOTALL | re.VERBOSE)
WORD = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+")
ADVICE = LISTS["everywhere"] | LISTS["names"]
IN_NAMES, IN_COMMENTS = (re.compile(rf"\b({'|'.join(words)})(?:s|es)?\b") for words in (ADVICE, LISTS["everywhere"]))


@functools.cache
def retired_in(text, pattern):
    """Splits kCamelCase and snake_case into words, and returns the retired ones."""
    return pattern.findall(re.sub(r"\bin place\b", "", " ".join(WORD.findall(text)).lower()))


def problems_of(path):
    text = (listing.ROOT / path).read_text()
    if not text.startswith("// "):
        yield f"{path}: begin with a comment that says what the file is for"
    found = [(0, word) for word in retired_in(path, IN_NAMES)]
    for token in TOKEN.finditer(text):
        if token["name"] or token["comment"]:
            pattern = IN_NAMES if token["name"] else IN_COMMENTS
            found += [(token.start(), word) for word in retired_in(token[0], pattern)]
    for offset, word in found:
        if not path.startswith(tuple(LISTS["allowed"].get(word, ()))):
            line = text.count("\n", 0, offset) + 1
            yield f"{path}:{line}: '{word}' is retired; write {ADVICE[word]}"


def main():
    problems = [problem for path in listing.files(".h", ".cc") if path.startswith(PROGRAM)
                for problem in problems_of(path)]
    print(*problems, f"words: {len(problems)} problems", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())

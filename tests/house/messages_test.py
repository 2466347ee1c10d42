#!/usr/bin/env python3
"""No code of the program searches, compares or cuts an error's message, which can hold a user's text.

The check reads text, not types. It follows a message into local variables, but not into a function or a member.
"""

import re
import unittest

import listing

PROGRAM = ("common/", "objstore/", "blockdev/", "strata/")
# How many lines of a file may read a message. None of them depends on how we word it.
ALLOWED = {
    # These put file names into a child program's output, in place of the descriptors that it was given.
    "blockdev/export/host/image_chain.cc": 3,
    "blockdev/export/host/local_image.cc": 3,
    # These log a message only if it differs from the last one.
    "blockdev/volume/health.cc": 1,
    "objstore/store/local/members/return_monitor.cc": 1,
}

NOT_CODE = re.compile(r'''//.*|/\*[\s\S]*?\*/|R"(\w*)\([\s\S]*?\)\1"|"(?:[^"\\\n]|\\.)*"|(?<!\w)'(?:[^'\\\n]|\\.)+\'''')
MESSAGE = (r"(?:\.|->)message\b(?!\()"
           r"|(?:[Ee]rror|cause|failure|fault|refusal|trouble|why)\w*(?:\(\))?(?:\.|->)to_string\(\)")
OWNER = r"(?:[\w:.*]|->|\([^()]*\)|\[[^\]]*\])*?"
METHODS = (r"r?find\w*|starts_with|ends_with|contains|compare|substr|erase|replace|resize|remove_(?:pre|suf)fix"
           r"|c?r?begin|front|back|pop_back|at")
FUNCTIONS = (r"is_one_of|take_until|split|ascii_i\w+|parse_u64|contains\w*|starts_with\w*|ends_with\w*|ranges::\w+"
             r"|regex_\w+|\w+Match|str(?:case)?str|strn?(?:case)?cmp|sscanf")
CONVERSION = r"(?:std::(?:string|string_view|move)|trim|ascii_lower)[({]"


def expression(text):
    """The pattern for a whole expression that ends in the pattern `text`, or converts one."""
    return rf"(?:{CONVERSION}{OWNER}(?:{text})[)}}]|{OWNER}(?:{text}))"


def readings(text):
    """The pattern for each way to look into what the pattern `text` matches."""
    return re.compile(
        rf"(?:{CONVERSION}{OWNER}(?:{text})[)}}]|{text})\s*(?:\.(?:{METHODS})\(|\[|[=!]=(?!\s*nullptr))"
        rf"|(?:[=!]=|\b(?:{FUNCTIONS})\((?:[^(),;]*,)?|\.(?:r?find|contains|compare|starts_with|ends_with)\()"
        rf"\s*{expression(text)}(?!\.(?!c_str|data))")


def end_of_block(code, start):
    depth = 0
    for brace in re.compile("[{}]").finditer(code, start):
        depth += 1 if brace[0] == "{" else -1
        if depth < 0:
            return brace.start()
    return len(code)


def offsets_of_readings(code, text, start, end):
    for found in readings(text).finditer(code, start, end):
        yield found.start()
    copied = re.compile(rf"(?:(?<![\w.>])(\w+)\s*=\s(?:[^;{{}}]*?[=?:+]\s)?|\b(?:string|string_view|auto) (\w+)[({{])"
                        rf"\s*{expression(text)}(?=[)}}]?\s*[;:+])")
    for copy in copied.finditer(code, start, end):
        after = code.index(";", copy.end())
        yield from offsets_of_readings(code, rf"(?<![\w.>]){copy[1] or copy[2]}\b", after, end_of_block(code, after))


def lines_that_read(source):
    if "message" not in source and ".to_string()" not in source and "->to_string()" not in source:
        return []
    code = NOT_CODE.sub(lambda found: '""' + "\n" * found[0].count("\n"), source)
    return sorted({code.count("\n", 0, at) + 1 for at in offsets_of_readings(code, MESSAGE, 0, len(code))})


class Program(unittest.TestCase):
    def test_nothing_reads_a_message(self):
        wrong = []
        for path in {*ALLOWED, *(path for path in listing.files(".cc", ".h") if path.startswith(PROGRAM))}:
            lines = lines_that_read((listing.ROOT / path).read_text())
            if len(lines) != ALLOWED.get(path, 0):
                wrong.append(f"{path}: lines {lines} read a message; expected {ALLOWED.get(path, 0)} such lines")
        if wrong:
            self.fail("\n".join(["decide by reasons and values (common/base/error_values.h)", *sorted(wrong)]))


class Check(unittest.TestCase):
    def test_finds_each_way_to_read(self):
        for code in ('error.message.find("x");',
                     'done.error().message\n    .starts_with("x");',
                     'fault->message == "x";',
                     '"x" != all[i].error().message;',
                     "error.message[0];",
                     "std::string_view(error.message).substr(3);",
                     'done.error().to_string().ends_with("x");',
                     'is_one_of(error.message, {"x"});',
                     'strstr(error.message.c_str(), "x");',
                     "known.contains(error.message);",
                     'const std::string& why = done.error().message; if (a) { b(); } return why == "x";',
                     "std::string_view rest{error.message}; take_until(rest, ':');",
                     'auto text = ok ? "" : cause.to_string(); auto again = trim(text); again.rfind("x");',
                     'f("http://host", \'"\'); error.message.erase(1);'):
            with self.subTest(code):
                self.assertEqual(lines_that_read("// First line.\n" + code), [2])

    def test_allows_showing_and_extending(self):
        for code in ("print_error(error.message);",
                     'error.message += "; try again";',
                     "if (error.message.empty()) error.message = why;",
                     "refuse(error.message).find(kName);",
                     'error.reason == "x";',
                     'address.to_string().find(":");',
                     'text == queued.message.body; queued.message.body.find("x"); job.message != nullptr;',
                     '// error.message.find("x")',
                     'f("error.message.find(x)");',
                     '{ auto why = error.message; } { why.find("x"); }'):
            with self.subTest(code):
                self.assertEqual(lines_that_read(code), [])


if __name__ == "__main__":
    unittest.main()

"""The commands of the README and of every guide work, and print what the page shows. manual_page.py has the rules."""

import unittest

from manual_page import PageError, follow
from python_package import ROOT

PAGES = [ROOT / "README.md", *sorted((ROOT / "docs/guides").glob("*.md"))]


class Pages(unittest.TestCase):
    """Has a test for each page."""


for path in PAGES:
    def test(self, page=path):
        follow(page.read_text())
    setattr(Pages, "test_" + path.stem.lower().replace("-", "_"), test)


class WrongPages(unittest.TestCase):
    def test_each_kind_of_mistake_is_found(self):
        for page, complaint in [
            ("```sh\nstrata bucket create a-1\nstrata bucket make a-2\n```\n", "line 3: .*\nexit status 2"),
            ("```console\n$ echo 3 buckets\n4 volumes\n```\n", "the page shows\n4 volumes"),
            ("<!-- exit status: 1 -->\n```sh\ntrue\n```\n", "exit status 0"),
            ("```python\nraise SystemExit(5)\n```\n", "exit status 5"),
            ("<!-- not run: only this one -->\n```sh\nexit\n```\n```sh\nfalse\n```\n", "line 6: false"),
            ("```sh\necho 127.0.0.1:81\n```\n", "not a listener"),
            ("```\nstrata status\n```\n", "language"),
        ]:
            with self.subTest(page), self.assertRaisesRegex(PageError, complaint):
                follow(page)


if __name__ == "__main__":
    unittest.main(verbosity=2)

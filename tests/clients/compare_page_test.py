"""The comparison's report in a browser: on a desk and on a phone, light and dark, by keyboard and on paper. What it
shows was never measured, so this needs no load tool."""

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from browser import PROGRAM, Browser
from strata_server import BINARY

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT), str(ROOT / "tests/unit/bench")]

from bench.compare.store import Store  # noqa: E402
from filled_store import fill  # noqa: E402

PHONE = (390, 844)
# What of the page sticks out, which picture is empty, which number is missing. All must be open.
FLAWS = """(() => ({
  wide: [...document.querySelectorAll("body *")].filter(one => !one.closest("svg, .wide") &&
    one.getBoundingClientRect().right > innerWidth + 1).map(one => one.tagName),
  empty: [...document.querySelectorAll("figure")].filter(one => { const svg = one.querySelector("svg");
    return !svg || svg.getBoundingClientRect().height < 80 || svg.querySelectorAll("path").length < 5; }).length,
  odd: [...document.querySelectorAll("data")].filter(one => !/[0-9]/.test(one.textContent) ||
    /NaN|None|undefined|inf/.test(one.textContent)).length }))()"""
NO_FLAWS = {"wide": [], "empty": 0, "odd": 0}
OPEN_ALL = "document.querySelectorAll('details').forEach((one) => { one.open = true; })"
HEIGHT = "document.documentElement.scrollHeight"


class ComparePage(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        if not PROGRAM:
            raise unittest.SkipTest("chromium is not installed: nobody has looked at the page")
        if not pathlib.Path("/usr/lib/python3/dist-packages/matplotlib").exists():
            raise unittest.SkipTest("python3-matplotlib is not installed: there are no charts to look at")
        folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-compare-"))
        cls.addClassCleanup(shutil.rmtree, folder, True)
        # One row without an answer, one with "neither": these need the most room.
        fill(Store(folder), lambda side, operation: 90 if operation == "write" else 1, busy=["uploads"])
        subprocess.run([BINARY, "compare", "--render", str(folder)], check=True, capture_output=True, timeout=280)
        cls.page = f"file://{folder}/report.html"

    def open(self, size: tuple[int, int] = (1280, 900), scheme: str = "light", media: str = "") -> Browser:
        browser = Browser(*size)
        self.addCleanup(browser.close)
        self.addCleanup(lambda: self.assertEqual(browser.problems, [], "the page threw"))
        browser.call("Emulation.setEmulatedMedia", media=media,
                     features=[{"name": "prefers-color-scheme", "value": scheme}])
        browser.open(self.page)
        return browser

    def test_nothing_sticks_out_and_nothing_is_missing_at_any_width(self) -> None:
        for size, scheme in (((1280, 900), "light"), (PHONE, "dark")):
            browser = self.open(size, scheme)
            browser.run(OPEN_ALL)
            self.assertEqual(browser.run(FLAWS), NO_FLAWS)
            self.assertGreater(browser.run("document.querySelectorAll('figure').length"), 30)
            self.assertLessEqual(browser.run("document.documentElement.scrollWidth"), size[0])

    def test_a_phone_shows_all_answers_at_once_and_a_short_page(self) -> None:
        browser = self.open(PHONE)
        last = browser.run("document.querySelector('.answers').getBoundingClientRect().bottom")
        self.assertLess(last, PHONE[1])
        self.assertLess(browser.run(HEIGHT), 5 * PHONE[1])
        pictures = "[...document.querySelectorAll('.answers tbody tr')].filter((one) => one.querySelector('.fill'))"
        self.assertEqual(browser.run(f"{pictures}.length"), 7)
        shown = browser.run("document.querySelector('.answers').innerText")
        self.assertEqual(len(re.findall(r"at once: [\d,.]+ / [\d,.]+ \(1 : ", shown)), 7)

    def press_enter(self, browser: Browser) -> None:
        key = {"key": "Enter", "code": "Enter", "windowsVirtualKeyCode": 13}
        browser.call("Input.dispatchKeyEvent", type="keyDown", text="\r", **key)
        browser.call("Input.dispatchKeyEvent", type="keyUp", **key)

    def test_a_row_opens_by_its_link_and_by_keyboard(self) -> None:
        browser = self.open(PHONE)
        opened = "[...document.querySelectorAll('details[open] > .inside')].map((one) => one.id).join()"
        self.assertEqual(browser.run(opened), "")
        browser.run("document.querySelector('a[href=\"#random-io\"]').focus()")
        self.press_enter(browser)
        browser.until(f"{opened} === 'random-io'")
        summary = "document.querySelector('#random-io').parentElement.firstElementChild"
        top = f"{summary}.getBoundingClientRect().top"
        browser.until(f"{top} >= 0 && {top} < innerHeight")
        browser.run(f"{summary}.focus()")
        self.press_enter(browser)
        browser.until(f"{opened} === ''")
        # As a link from elsewhere.
        browser.call("Page.navigate", url="about:blank")
        browser.open(f"{self.page}#sharing")
        browser.until(f"{opened} === 'sharing'")

    def test_all_that_is_folded_is_printed(self) -> None:
        hidden = "[...document.querySelectorAll('figure, li, td')].filter((one) => !one.checkVisibility()).length"
        self.assertGreater(self.open().run(hidden), 100)
        self.assertEqual(self.open(media="print").run(hidden), 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)

"""A headless Chromium for tests of pages: it speaks the DevTools protocol over a pipe, so no port is open and no
other package is needed. Elements are found as people find them, by what stands on them."""

import base64
import json
import os
import pathlib
import select
import shutil
import subprocess
import tempfile
import time

PROGRAM = shutil.which("chromium")
WAIT_SECONDS = 30
MANY_SECONDS = 300  # for hundreds of changes, which can take over half a minute on a busy Ceph
# What a page is asked with. A control is named by its label, or by its text.
HELPERS = """
window.T = {
  seen: (one) => one.getClientRects().length > 0,
  name: (one) => (one.getAttribute("aria-label") || one.textContent).trim().replace(/\\s+/g, " "),
  button: (text) => [...document.querySelectorAll("button, a, summary, [role=tab]")]
    .filter((one) => T.seen(one) && !one.disabled && T.name(one) === text).pop(),
  field: (text) => {
    const label = [...document.querySelectorAll("label")].filter((one) => T.seen(one) && T.name(one) === text).pop();
    return label ? document.getElementById(label.htmlFor) || label.querySelector("input, select, textarea")
      : [...document.querySelectorAll("input, select, textarea")].find((one) => one.ariaLabel === text);
  },
  has: (text) => document.body.innerText.includes(text),
};"""


class PageError(Exception):
    """The page threw, or did not get to where the test expects it."""


class Browser:
    def __init__(self, width: int = 1400, height: int = 900) -> None:
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-browser-"))
        self.downloads = self.folder / "downloads"
        self.downloads.mkdir()
        to_browser, self._out = os.pipe()
        self._in, from_browser = os.pipe()
        options = ["--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run",
                   "--remote-debugging-pipe", f"--user-data-dir={self.folder}/profile",
                   f"--window-size={width},{height}"]
        # The browser wants the pipe at descriptors 3 and 4.
        self.process = subprocess.Popen(
            ["bash", "-c", f'exec "$@" 3<&{to_browser} 4>&{from_browser}', "browser", str(PROGRAM), *options,
             "about:blank"],
            pass_fds=(to_browser, from_browser), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL, env={**os.environ, "TMPDIR": str(self.folder)})  # it leaves files there
        os.close(to_browser)
        os.close(from_browser)
        self._unread = b""
        self._last = 0
        self.problems: list[str] = []  # exceptions and dialogs of the page
        self._session = ""
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self._session = self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "DOM", "Log"):
            self.call(f"{domain}.enable")
        self.call("Page.addScriptToEvaluateOnNewDocument", source=HELPERS)
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1,
                  mobile=False)
        self.call("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(self.downloads))

    def close(self) -> None:
        self.process.terminate()
        try:
            self.process.wait(20)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait(20)
        os.close(self._out)
        os.close(self._in)
        shutil.rmtree(self.folder, ignore_errors=True)

    def _message(self, deadline: float) -> dict:
        while b"\0" not in self._unread:
            ready, _, _ = select.select([self._in], [], [], max(0.0, deadline - time.monotonic()))
            piece = os.read(self._in, 1 << 20) if ready else b""
            if not piece:
                raise PageError("the browser does not answer")
            self._unread += piece
        text, _, self._unread = self._unread.partition(b"\0")
        return json.loads(text)

    def _send(self, number: int, method: str, parameters: dict) -> None:
        command = {"id": number, "method": method, "params": parameters}
        if self._session and not method.startswith(("Target.", "Browser.")):
            command["sessionId"] = self._session
        os.write(self._out, json.dumps(command).encode() + b"\0")

    def call(self, method: str, **parameters: object) -> dict:
        """One command of the protocol and its result."""
        self._last += 1
        self._send(self._last, method, parameters)
        deadline = time.monotonic() + 4 * WAIT_SECONDS
        while True:
            message = self._message(deadline)
            if message.get("id") == self._last:
                if "error" in message:
                    raise PageError(f"{method}: {message['error']['message']}")
                return message["result"]
            self._note(message)

    def _note(self, event: dict) -> None:
        given = event.get("params", {})
        if event.get("method") == "Runtime.exceptionThrown":
            details = given["exceptionDetails"]
            self.problems.append(details.get("exception", {}).get("description", details["text"]))
        elif event.get("method") == "Page.javascriptDialogOpening":  # until it is closed, the page answers nothing
            self.problems.append(f"the page opened a dialog: {given['type']} {given['message']}")
            self._send(0, "Page.handleJavaScriptDialog", {"accept": True})

    def run(self, script: str) -> object:
        """The value of an expression in the page; a promise is waited for."""
        result = self.call("Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True,
                           userGesture=True)
        if "exceptionDetails" in result:
            raise PageError(f"{script}: {result['exceptionDetails'].get('exception', {}).get('description')}")
        return result["result"].get("value")

    def until(self, script: str, seconds: float = WAIT_SECONDS) -> object:
        """Looks again with every frame of the page until the expression gives something true."""
        deadline = time.monotonic() + seconds
        while True:
            value = self.run(f"new Promise((done) => setTimeout(() => done({script}), 30))")
            if value:
                return value
            if time.monotonic() > deadline:
                text = self.run("document.body.innerText")
                raise PageError(f"waited {seconds} s for {script}; the page says: {str(text)[:1500]}")

    def open(self, address: str) -> None:
        self.call("Page.navigate", url=address)
        self.until("document.readyState === 'complete' && window.T && document.body.innerText !== ''")

    def see(self, text: str, seconds: float = WAIT_SECONDS) -> None:
        self.until(f"T.has({json.dumps(text)})", seconds)

    def click(self, name: str) -> None:
        self.until(f"T.button({json.dumps(name)})?.isConnected")
        self.run(f"T.button({json.dumps(name)}).click()")

    def fill(self, label: str, text: str) -> None:
        """Types into the field, in the place of what is there."""
        self.until(f"T.field({json.dumps(label)})?.isConnected")
        self.run(f"(() => {{ const field = T.field({json.dumps(label)}); field.focus(); field.select(); }})()")
        self.call("Input.insertText", text=text)

    def choose(self, label: str, value: str) -> None:
        """Picks the option with this value from a menu."""
        field = f"T.field({json.dumps(label)})"
        self.until(f"[...{field}?.options ?? []].some((one) => one.value === {json.dumps(value)})")
        self.run(f"{field}.value = {json.dumps(value)}; {field}.dispatchEvent(new Event('change', {{bubbles: true}}))")

    def give_files(self, label: str, files: list[str]) -> None:
        found = self.call("Runtime.evaluate",
                          expression=f"document.querySelector('input[type=file][aria-label={json.dumps(label)}]')")
        self.call("DOM.setFileInputFiles", files=files, objectId=found["result"]["objectId"])

    def picture(self, path: str) -> None:
        pathlib.Path(path).write_bytes(base64.b64decode(self.call("Page.captureScreenshot")["data"]))

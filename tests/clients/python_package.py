"""The package of deploy/python as the checkout has it, with the program of STRATA_BINARY."""

import importlib
import os
import pathlib
import subprocess
import sys
import tempfile
import textwrap
from xml.etree import ElementTree

from strata_server import BINARY

ROOT = pathlib.Path(__file__).resolve().parents[2]
PACKAGE = ROOT / "deploy/python"
os.environ["STRATA_BINARY"] = os.path.abspath(BINARY)
sys.path.insert(0, str(PACKAGE))
strata_storage = importlib.import_module("strata_storage")


def user_environment(**more):
    return {**os.environ, "PYTHONPATH": str(PACKAGE), "PYTHONDONTWRITEBYTECODE": "1", **more}


def run_pytest(files, **environment):
    """Runs pytest in a folder with these files. Each test's name gives "passed", or the first line of its failure."""
    with tempfile.TemporaryDirectory() as folder:
        for name, text in files.items():
            pathlib.Path(folder, name).write_text(textwrap.dedent(text))
        done = subprocess.run(
            [sys.executable, "-m", "pytest", "-p", "strata_storage.fixtures", "--junitxml", "results.xml"], cwd=folder,
            env=user_environment(PYTEST_DISABLE_PLUGIN_AUTOLOAD="1", **environment), capture_output=True, text=True,
            timeout=300, check=False)
        results = pathlib.Path(folder, "results.xml")
        if done.returncode > 1 or not results.exists():
            raise RuntimeError(done.stdout + done.stderr)
        ends = {case.get("name"): case.find("*[@message]") for case in ElementTree.parse(results).iter("testcase")}
        return {name: "passed" if end is None else end.get("message").splitlines()[0] for name, end in ends.items()}


def blocks_of(page, language):
    """The fenced blocks of one language in a page of the documentation."""
    fenced = (ROOT / page).read_text().split("```")[1::2]
    return [block.partition("\n")[2] for block in fenced if block.partition("\n")[0] == language]

"""./dev lint --editor [PATH...]: opens each source and header in clangd, as an editor does, and names the errors."""

import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys

from lint_mark import SOURCES, git

# Without --check-locations=0, clangd also tries its refactorings at every token.
CLANGD = ["clangd-19", "--check-locations=0", "--clang-tidy=0", "--log=error"]
SECONDS_MAX = 600


def errors_in(file: str) -> str:
    run = subprocess.run([*CLANGD, f"--check={file}"], capture_output=True, text=True, timeout=SECONDS_MAX)
    if run.returncode == 0:
        return ""
    return re.sub(r"(?m)^E\[[\d:.]+\]", f"{file}:", run.stderr).strip() or f"{file}: status {run.returncode}"


def main() -> int:
    listed = git("ls-files", "--cached", "--others", "--exclude-standard", "--", *(sys.argv[1:] or SOURCES)) or []
    files = [file for file in listed if file.endswith((".cc", ".h")) and pathlib.Path(file).exists()]
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for errors in filter(None, pool.map(errors_in, files)):
            print(errors, flush=True)
            failed += 1
    print(f"clangd: {len(files) - failed} passed, {failed} failed")
    return int(failed > 0 or not files)


if __name__ == "__main__":
    sys.exit(main())

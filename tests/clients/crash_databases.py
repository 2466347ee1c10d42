"""Databases under `strata crash-test`. ./dev test --power-cuts [STATES] runs PostgreSQL and SQLite on each filesystem.

Each transaction adds a numbered row and changes older ones; its number is the mark. A checker finds the database
sound, every row up to the last mark present, and no transaction in part."""

import json
import pathlib
import shlex
import subprocess
import sys
import tempfile
import time

from postgres_volume import binaries
from strata_server import BINARY

UNSAFE_STATES = 20

SQLITE_RUN = """
import os, sqlite3, sys
db = sqlite3.connect(os.environ["CRASH_DIR"] + "/db")
db.executescript(sys.argv[1])
for n in range(1, 61):
    with db:
        db.execute("insert into t values (?, 0, randomblob(3000))", (n,))
        db.execute("update t set seen = seen + 1 where n % 7 = 1")
    with open(os.environ["CRASH_MARKS"], "w") as marks:
        print(n, file=marks)
"""
SQLITE_SETUP = """
import os, sqlite3, sys
sqlite3.connect(os.environ["CRASH_DIR"] + "/db").executescript(
    sys.argv[1] + "; create table t (n integer primary key, seen, filler)")
"""
SQLITE_CHECK = """
import os, sqlite3
db = sqlite3.connect(os.environ["CRASH_DIR"] + "/db")
assert db.execute("pragma integrity_check").fetchall() == [("ok",)]
rows = db.execute("select n, seen from t order by n").fetchall()
assert rows == [(n, len(rows) - n + 1 if n % 7 == 1 else 0) for n in range(1, len(rows) + 1)], "half a transaction"
assert len(rows) >= int(os.environ["CRASH_LAST_MARK"] or 0), f"commits are lost: {len(rows)} rows"
"""
LMDB_RUN = """
for n in range(1, 31):
    with db.begin(write=True) as change:
        change.put(b"%d" % n, bytes([n]) * 3000)
        change.put(b"count", b"%d" % n)
    with open(os.environ["CRASH_MARKS"], "w") as marks:
        print(n, file=marks)
"""
LMDB_CHECK = """
rows = dict(db.begin().cursor())
count = int(rows.pop(b"count", 0))
assert rows == {b"%d" % n: bytes([n]) * 3000 for n in range(1, count + 1)}, "half a transaction"
assert count >= int(os.environ["CRASH_LAST_MARK"] or 0), f"commits are lost: {count} rows"
"""


def python(program, *arguments):
    return shlex.join(["/usr/bin/python3", "-S", "-c", program, *arguments])


def sqlite(journal, synchronous):
    settings = f"pragma journal_mode = {journal}; pragma synchronous = {synchronous}; pragma wal_autocheckpoint = 50"
    return ["--setup", python(SQLITE_SETUP, settings), "--run", python(SQLITE_RUN, settings),
            "--check", python(SQLITE_CHECK)]


def lmdb(**options):
    begin = f"import site; site.main(); import lmdb, os; db = lmdb.open(os.environ['CRASH_DIR'], **{options})"
    return ["--setup", python(begin), "--run", python(begin + LMDB_RUN), "--check", python(begin + LMDB_CHECK)]


def git(fsync):
    """It sets no marks: git syncs no folder, so the repository stays sound but may lose its last commits."""
    begin = "set -e; cd $CRASH_DIR\n"
    setup = f"""git init; git config core.fsync {fsync}; git config user.name A; git config user.email a@example.com
        git commit --allow-empty -m 0"""
    run = "for n in 1 2 3 4; do seq ${n}000 > file$n; git add .; git commit -m $n; done"
    return ["--setup", begin + setup, "--run", begin + run, "--check", begin + "git fsck --no-reflogs; git log --stat"]


def postgres(fsync):
    begin = f"""set -e; cd /; export PGDATA=$CRASH_DIR/pg; owner=$(id -u); pg={binaries()}
        if [ $owner = 0 ]; then owner=postgres; pg="runuser -u postgres -- $pg"; fi\n"""
    setup = """install -d -o $owner -m 700 $PGDATA
        $pg/initdb --no-sync --auth=trust --data-checksums --wal-segsize=1 --locale=C
        echo 'create table t (n int primary key, seen int, filler text)' | $pg/postgres --single -F postgres"""
    run = f"""$pg/pg_ctl start -w -o "-c listen_addresses= -k $PGDATA -c fsync={fsync}"
        for n in $(seq 60); do
            echo "begin; insert into t values ($n, 0, repeat('x', 1500));"
            echo "update t set seen = seen + 1 where n % 7 = 1; commit;"
            printf '%s\\n' "\\\\! echo $n > $CRASH_MARKS"
            [ $((n % 20)) != 10 ] || echo 'vacuum full t; checkpoint;'
        done | $pg/psql -q -v ON_ERROR_STOP=1 -h $PGDATA postgres
        $pg/pg_ctl stop -w"""
    # A cut can leave the lock file empty, and PostgreSQL then asks for it to be removed.
    check = """rm -f $PGDATA/postmaster.pid
        echo "select 'rows: ' || count(*), count(*) >= ${CRASH_LAST_MARK:-0} and count(*) = coalesce(max(n), 0)" \\
            "and coalesce(bool_and(seen = case when n % 7 = 1 then (select max(n) from t) - n + 1 else 0 end), true)" \\
            "as good from t" | $pg/postgres --single -F postgres | tee /dev/stderr | grep -q 'good = "t"'"""
    return ["--setup", begin + setup, "--run", begin + run, "--check", begin + check]


def report_of(*arguments):
    """The JSON of one run; it leaves no recording."""
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run([BINARY, "crash-test", "--json", "--recording", pathlib.Path(folder, "recording"),
                               *arguments], capture_output=True, text=True, timeout=3600, check=False)
    if not done.stdout:
        raise RuntimeError(done.stderr)
    return json.loads(done.stdout)


def matrix():
    """(name, whether it is safe, arguments)"""
    has_btrfs = "btrfs" in pathlib.Path("/proc/filesystems").read_text()
    for filesystem in ["ext4", "xfs"] + ["btrfs"] * has_btrfs:
        on = ["--fs", filesystem]
        # With a rollback journal, FULL does not sync the journal's removal, which is the commit; EXTRA does.
        for journal, synchronous, safe in (("wal", "full", True), ("delete", "extra", True), ("wal", "off", False),
                                           ("delete", "off", False)):
            yield f"SQLite {journal}, synchronous={synchronous}, {filesystem}", safe, on + sqlite(journal, synchronous)
        for fsync in ("on", "off"):
            yield f"PostgreSQL fsync={fsync}, {filesystem}", fsync == "on", on + postgres(fsync)
    yield "SQLite wal, synchronous=full, nobarrier", False, ["--mount-options", "nobarrier", *sqlite("wal", "full")]
    yield "PostgreSQL fsync=on, nobarrier", False, ["--mount-options", "nobarrier", *postgres("on")]


def main(states):
    wrong = 0
    for name, safe, arguments in matrix():
        start = time.monotonic()
        report = report_of(*arguments, "--states", str(states if safe else UNSAFE_STATES))
        good = report["passed"] and report["states"] == states if safe else not report["passed"]
        found = f"{report['states']} states passed" if report["passed"] else f"loss found in state {report['states']}"
        print(f"{'ok   ' if good else 'WRONG'} {name}: {found}, {time.monotonic() - start:.0f} s", flush=True)
        if not good:
            wrong += 1
            print(report["text"], flush=True)
    print(f"power cuts: {wrong} cases wrong")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1])))

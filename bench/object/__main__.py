"""`./dev bench object`: what it measures, in which order."""

import sys

from bench.common import command, report
from bench.object import (rows_blocks, rows_cost, rows_large, rows_memory, rows_pairs, rows_small, rows_stored,
                          rows_wires)
from bench.object.nginx import installed_nginx
from bench.object.setting import OPTIONS, ObjectSetting

BENCH = command.Bench(
    words=report.Words(
        schema="strata-bench-object-1", command="./dev bench object",
        title="The object server beside the machine",
        conditions="The three drives are folders of that one disk. CPU is processor time per operation "
                   "(a request, or a key of LIST) in microseconds."),
    description="Measures the object server beside what the machine itself can do: ratios within one "
                "run, medians of interleaved runs, processor time per operation.",
    epilog="All rows together take about half an hour; a row alone some two minutes, those of stored "
           "keys ten.",
    quick="two runs of two seconds, 100,000 keys, uploads of 64 MiB, 2,000 connections",
    out="build/bench-object", disk_gib=40,
    tools={"wrk": ["wrk", "--version"], "fio": ["fio", "--version"],
           "openssl": ["openssl", "version"], "nginx": [installed_nginx() or "nginx", "-v"]},
    steps=(
        (("put-small",), rows_small.put_small),
        (("get-small", "get-cpu"), rows_small.get_small),
        (("get-large",), rows_large.get_large),
        (("put-large",), rows_large.put_large),
        (("put-medium",), rows_cost.put_medium),
        (("put-get-cpu",), rows_cost.put_beside_get),
        (rows_cost.NAMES, rows_cost.run),
        (("versitygw-get-large",), rows_pairs.versitygw),
        (rows_pairs.BESIDE_NAMES, rows_pairs.beside),
        (rows_pairs.THREADS_NAMES, rows_pairs.threads),
        (rows_stored.NAMES, rows_stored.run),
        (rows_wires.NAMES, rows_wires.run),
        (rows_blocks.NAMES, rows_blocks.run),
        (("memory-uploads",), rows_memory.uploads),
        (("memory-idle",), rows_memory.idle),
    ),
    setting=ObjectSetting, options=OPTIONS)

if __name__ == "__main__":
    sys.exit(command.run(BENCH, sys.argv[1:]))

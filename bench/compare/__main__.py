"""python3 -m bench.compare: what `strata compare` runs."""

import sys

from bench.common.processes import BenchError

if __name__ == "__main__":
    try:
        from bench.compare import command  # this reads the files of bench/jobs
    except BenchError as error:
        print(f"strata compare: {error}", file=sys.stderr)
        sys.exit(2)
    sys.exit(command.main(sys.argv[1:]))

"""`strata compare`: the storage-choice table, answered by experiment on both sides."""

import sys

if sys.hexversion < 0x030A0000:
    sys.exit("strata compare needs Python 3.10 or newer; STRATA_COMPARE_PYTHON names the one to use")

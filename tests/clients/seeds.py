"""Seeds of random tests, as tests/support/seeds.h has them: the same in every plain run."""

import os
import random

FIXED = 1


def seed_from(variable="STRATA_TEST_SEED"):
    """The number in the variable or in STRATA_TEST_SEED; else a new one if STRATA_TEST_NEW_SEEDS is set."""
    if given := os.environ.get(variable) or os.environ.get("STRATA_TEST_SEED"):
        return int(given)
    return random.SystemRandom().randrange(2**32) if os.environ.get("STRATA_TEST_NEW_SEEDS") else FIXED

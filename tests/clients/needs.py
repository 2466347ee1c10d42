"""Skips for programs that a shell or Strata starts. tools/run_unittest.py sees those that a test starts itself."""

import glob
import shutil
import unittest


def needs(program):
    return unittest.skipUnless(shutil.which(program), f"{program} is not installed")


needs_nbdsh = unittest.skipUnless(glob.glob("/usr/lib*/python3*/*-packages/nbd.py"), "python3-libnbd is not installed")

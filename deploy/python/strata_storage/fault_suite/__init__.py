"""`pytest --strata-fault-test`. docs/internals/fault-suite.md has the design; start reading at plugin.py."""

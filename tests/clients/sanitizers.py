"""For tests that start the program with variables of their own."""

import os

# Without these a sanitizer lacks its suppressions, and reports where tools/report.py does not look.
SANITIZER_OPTIONS = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}

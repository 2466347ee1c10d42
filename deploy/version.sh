#!/usr/bin/env bash
# version.sh: prints the version of this checkout, without building it.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
grep -oP '^project\(strata VERSION \K[0-9.]+' CMakeLists.txt

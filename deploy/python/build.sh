#!/usr/bin/env bash
# build.sh [FOLDER]: the wheel strata_storage-VERSION-...whl in FOLDER (build/packages without it).
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
target=$(realpath -m "${1:-build/packages}")
mkdir -p "$target"
export STRATA_PRESET=${STRATA_PRESET:-package}
name=$(PYTHONPATH=deploy/python python3 -c 'import sys, strata_wheel; print(strata_wheel.build_wheel(sys.argv[1]))' \
  "$target" | tail -n 1)
echo "$target/$name"

#!/usr/bin/env bash
# build_released.sh COMMIT: builds the program of that commit, once, and prints its path.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
source tools/build.sh
source tools/take_turns.sh
if [ $# -ne 1 ] || ! commit=$(git rev-parse --quiet --verify --short=8 "$1^{commit}"); then
  echo "usage: tools/build_released.sh COMMIT, in a clone that has the commit" >&2
  exit 2
fi
folder=$PWD/build/released/$commit
take_turns "$folder"
if [ ! -x "$folder/strata" ]; then
  ensure_packages build >&2
  rm -rf "$folder/source"
  mkdir -p "$folder/source"
  git archive "$commit" | tar -x -C "$folder/source"
  # A newer compiler warns of more, and warnings are errors.
  (cd "$folder/source" && CXX=$(system_compiler) build_preset release strata) >&2
  mv "$folder/source/build/release/strata" "$folder/strata"
  rm -rf "$folder/source"
fi
echo "$folder/strata"

#!/bin/sh
# Checks the types, then runs the tests of tests/ in Node: run_tests.sh [FOLDER for the bundled tests]
set -eu
"$(dirname "$0")/../tools/openapi.py" --console
cd "$(dirname "$0")"
out=${1:-$(mktemp -d)}
[ $# -gt 0 ] || trap 'rm -r "$out"' EXIT
tsc -p .
NODE_PATH=$PWD/../build/conda/page/node_modules:/usr/share/nodejs esbuild tests/*_test.ts --bundle --platform=node --format=cjs \
  --jsx=automatic --log-level=warning --outdir="$out"
node --test "$out"

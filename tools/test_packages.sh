#!/usr/bin/env bash
# test_packages.sh [NAME ...]: the tests of tests/packages, or those named ("deb wheel"). The last line is a
# plain summary.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
ensure_packages build packaging packages ceph
export STRATA_BINARY=$PWD/build/package/strata  # the server that the CSI driver's image talks to
passed=0 failed=0
[ $# -gt 0 ] || set -- archive image ceph_image full_image csi_image compose kubernetes deb wheel release arm64
for name in "$@"; do
  echo "== $name"
  if (cd tests/packages && /usr/bin/python3 "${name}_test.py"); then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
  fi
done
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]

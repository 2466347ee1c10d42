#!/usr/bin/env bash
# Builds the checkout that it lies in with whatever this system has, runs the C++ unit tests, and does the first steps.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
source tools/packages.sh
source tools/build.sh
ensure_packages build unit_tests
"${CXX:-c++}" --version | sed -n 1p
build_preset test strata
mapfile -t programs < <(ninja -C build/release -t targets all | sed -En 's|^(tests/(unit/\w+/)?test_\w+): CXX_EXE.*|\1|p')
build_preset test "${programs[@]}"
failed=0
for program in "${programs[@]}"; do
  (cd "build/release/${program%/*}" && timeout 900 "./${program##*/}" >"${program##*/}.log" 2>&1) || {
    echo "$program failed; see $PWD/build/release/$program.log"
    failed=1
  }
done

export STRATA_DATA=$PWD/build/first-steps
rm -rf "$STRATA_DATA"
strata=build/release/strata
: >build/first-steps.log  # the server's own redirection may come after tail has looked
$strata serve --s3 127.0.0.1:0 --admin off --nbd off --gcs off --azure off --gce off >>build/first-steps.log 2>&1 &
server=$!
trap 'kill $server; wait $server; rm -rf "$STRATA_DATA"' EXIT
timeout 60 grep -q -m 1 server.ready <(tail -n +1 -f --pid=$server build/first-steps.log)
url=$(grep -o -m 1 'http://127.0.0.1:[0-9]*' build/first-steps.log)
s3() {
  curl -sS --fail --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 -u strata:strata-secret \
    -H x-amz-content-sha256:UNSIGNED-PAYLOAD "$@"
}
s3 -X PUT "$url/demo"
s3 -T README.md "$url/demo/README.md"
s3 "$url/demo/README.md" | cmp - README.md
$strata volume create disk 1M
nbdcopy README.md "nbd+unix:///disk?socket=$STRATA_DATA/nbd.sock"
$strata snapshot create disk --name monday
$strata snapshot restore monday disk2
nbdcopy "nbd+unix:///disk2?socket=$STRATA_DATA/nbd.sock" "$STRATA_DATA/copy"
cmp -n "$(stat -c %s README.md)" "$STRATA_DATA/copy" README.md
[ "$($strata exec -- printf '%s ' a '[b,c]' -- --help)" = 'a [b,c] -- --help ' ]
echo "${#programs[@]} programs of unit tests and the first steps: $([ $failed -eq 0 ] && echo passed || echo failed)"
exit $failed

#!/usr/bin/env bash
# ./dev test --sanitizers [asan] [tsan]: the C++ tests and a short soak under each sanitizer. Clang builds them without
# optimisation, in a fraction of the time that the presets asan and tsan take.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
source tools/build.sh

[ $# -gt 0 ] || set -- asan tsan
for sanitizer in "$@"; do
  [[ $sanitizer =~ ^(asan|tsan)$ ]] && continue
  echo "usage: ./dev test --sanitizers [asan] [tsan]" >&2
  exit 2
done
ensure_packages build test sanitizers

# Without function names a report is unreadable, and no suppression matches.
symbolizer=external_symbolizer_path=$(command -v llvm-symbolizer-19 || command -v llvm-symbolizer)
export ASAN_OPTIONS=$symbolizer UBSAN_OPTIONS="$symbolizer print_stacktrace=1"
export TSAN_OPTIONS="$symbolizer suppressions=$PWD/tests/support/tsan.supp history_size=7"
# One seed for each random test, and fewer histories and generated cases.
export STRATA_TEST_SEED=${STRATA_TEST_SEED:-1} STRATA_TEST_HISTORIES=${STRATA_TEST_HISTORIES:-2}
export RC_PARAMS="seed=$STRATA_TEST_SEED max_success=15 ${RC_PARAMS:-}" PATH=$PATH:/usr/sbin:/sbin

failed=0
for sanitizer in "$@"; do
  labels='unit|model|crash|fault|soak'
  targets=(strata test_programs)
  if [ "$sanitizer" = asan ]; then  # the parsers have no threads
    labels+='|fuzz'
    targets+=(quick_fuzz)
  fi
  build_preset "clang_$sanitizer" "${targets[@]}"
  /usr/bin/python3 tools/report.py --batch 30 --leave-out tests/slow_with_sanitizers.toml "build/clang_$sanitizer" \
    -L "^($labels)\$" || failed=1
done
exit $failed

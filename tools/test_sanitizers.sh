#!/usr/bin/env bash
# ./dev test --sanitizers [asan] [tsan] [FOLDER...]: the C++ tests and a short soak under each sanitizer, or the programs
# that hold these folders. Clang builds them without optimisation, in a fraction of the time of the presets asan and tsan.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
source tools/build.sh

sanitizers=() folders=()
for word in "${@%/}"; do
  if [[ $word =~ ^(asan|tsan)$ ]]; then
    sanitizers+=("$word")
  elif [[ $word =~ ^tests/(fuzz|soak)$ ]] || { [[ $word == tests/* ]] && compgen -G "$word/*_test.cc" >/dev/null; }; then
    folders+=("$word")
  else
    echo "usage: ./dev test --sanitizers [asan] [tsan] [FOLDER...], such as tests/unit/nbd, tests/fuzz or tests/soak" >&2
    exit 2
  fi
done
[ ${#sanitizers[@]} -gt 0 ] || sanitizers=(asan tsan)
ensure_packages build test sanitizers

# Without function names a report is unreadable, and no suppression matches.
symbolizer=external_symbolizer_path=$(command -v llvm-symbolizer-19 || command -v llvm-symbolizer)
export ASAN_OPTIONS=$symbolizer UBSAN_OPTIONS="$symbolizer print_stacktrace=1"
export TSAN_OPTIONS="$symbolizer suppressions=$PWD/tests/support/tsan.supp history_size=7"
# One seed for each random test, and fewer histories and generated cases.
if [ -n "${STRATA_TEST_NEW_SEEDS:-}" ]; then echo "STRATA_TEST_SEED=${STRATA_TEST_SEED:=$((RANDOM << 15 | RANDOM))}"; fi
export STRATA_TEST_SEED=${STRATA_TEST_SEED:-1} STRATA_TEST_HISTORIES=${STRATA_TEST_HISTORIES:-2}
export RC_PARAMS="seed=$STRATA_TEST_SEED max_success=15 ${RC_PARAMS:-}" PATH=$PATH:/usr/sbin:/sbin

is_chosen() { [[ ${#folders[@]} -eq 0 || " ${folders[*]} " == *" $1 "* ]]; }

failed=0
for sanitizer in "${sanitizers[@]}"; do
  labels='unit|model|crash|fault' targets=() programs=()
  [ ${#folders[@]} -gt 0 ] || targets+=(test_programs)
  for folder in "${folders[@]}"; do
    [[ $folder =~ ^tests/(fuzz|soak)$ ]] || targets+=("program_of_${folder//\//_}")
  done
  if is_chosen tests/soak; then labels+='|soak' targets+=(strata); fi
  # The parsers have no threads.
  if is_chosen tests/fuzz && [ "$sanitizer" = asan ]; then labels+='|fuzz' targets+=(quick_fuzz); fi
  if [ ${#targets[@]} -eq 0 ]; then
    echo "$sanitizer: not run, since only asan runs the fuzz targets"
    continue
  fi
  build_preset "clang_$sanitizer" "${targets[@]}"
  [ ${#folders[@]} -eq 0 ] || programs=(--programs "$(test_programs "clang_$sanitizer" "${folders[@]}")")
  "$python" tools/report.py --batch 30 "${programs[@]}" --leave-out tests/slow_with_sanitizers.toml \
    "build/clang_$sanitizer" -L "^($labels)\$" || failed=1
done
exit $failed

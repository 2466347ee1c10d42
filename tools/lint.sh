#!/usr/bin/env bash
# ./dev lint [--fix | --changed]: clang-format, clang-tidy and the analysis of locks, of one pinned version, and the rules
# of the house.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
source tools/build.sh
if [ "${1:-}" = --editor ]; then
  ensure_packages build unit_tests editor
  exec "$python" tools/check_editor.py "${@:2}"
fi
case "$*" in
  "" | --fix | --changed) ;;
  *)
    echo "usage: ./dev lint [--fix | --changed | --editor [PATH...]]" >&2
    exit 2
    ;;
esac
ensure_packages build test lint scripts fuzz
mapfile -t sources < <(git ls-files --cached --others --exclude-standard -- '*.h' '*.cc')
existing=()
for file in "${sources[@]}"; do [ -f "$file" ] && existing+=("$file"); done
sources=("${existing[@]}")

if [ "${1:-}" = --fix ]; then
  clang-format-19 -i "${sources[@]}"
  exit 0
fi
failed=0
mkdir -p build
# Each of the first checks uses one core, so they run side by side.
background=()
tools/lint_scripts.sh & background+=($!)
if ! clang-format-19 --dry-run -Werror "${sources[@]}" >build/format.log 2>&1; then
  failed=1
  grep -E 'error:' build/format.log | head -n 20 || tail -n 5 build/format.log
  echo "lint: './dev lint --fix' formats the files above" >&2
fi

python3 tests/house/arrows_test.py || failed=1
python3 tests/house/groups_test.py || failed=1
python3 tests/house/words_test.py || failed=1
python3 tests/house/messages_test.py || failed=1
python3 tests/house/links_test.py || failed=1
python3 tests/house/names_test.py || failed=1
python3 tests/house/rules_test.py || failed=1
for script in dev .ci/run $(git ls-files -- '*.sh'); do bash -n "$script" || failed=1; done
for job in "${background[@]}"; do wait "$job" || failed=1; done

if [ ! -f build/lint/compile_commands.json ] || [ -n "$(find . -name CMakeLists.txt -newer build/lint/compile_commands.json -not -path './build/*' -print -quit)" ]; then
  cmake --preset lint >build/lint.log 2>&1 || { tail -n 20 build/lint.log >&2; exit 1; }
else
  # New files are found by their globs.
  cmake build/lint >build/lint.log 2>&1 || { tail -n 20 build/lint.log >&2; exit 1; }
fi
python3 tests/house/locks_test.py || failed=1
python3 tools/check_locks.py build/lint || failed=1
selection=()
[ "${1:-}" != --changed ] || selection=(--changed)
python3 tools/tidy.py build/lint "${selection[@]}" || failed=1
[ $failed -eq 0 ] && echo "lint: clean" || echo "lint: see above" >&2
exit $failed

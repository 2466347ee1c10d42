#!/usr/bin/env bash
# A part of ./dev lint, in seconds: the scripts that tools/unlinted.txt does not name. Python is read by
# flake8 and, but for tests, its types are checked by mypy; shell by shellcheck.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
ensure_packages scripts

scripts=() typed=() shell=()
while IFS= read -r file; do
  [ -f "$file" ] || continue
  case "$file" in
    tests/*.py) scripts+=("$file") ;;
    *.py) scripts+=("$file") typed+=("$file") ;;
    *) shell+=("$file") ;;
  esac
done < <(git ls-files --cached --others --exclude-standard -- '*.py' '*.sh' dev .ci/run |
  grep -vxFf tools/unlinted.txt || true)

failed=0
[ ${#scripts[@]} -eq 0 ] || flake8 --isolated --max-line-length 120 "${scripts[@]}" || failed=1
# What a new file includes of the older ones is read, and not complained of.
[ ${#typed[@]} -eq 0 ] || mypy --disallow-untyped-defs --disallow-incomplete-defs --follow-imports silent \
  --ignore-missing-imports --namespace-packages --explicit-package-bases --cache-dir build/mypy \
  --no-error-summary "${typed[@]}" || failed=1
[ ${#shell[@]} -eq 0 ] || shellcheck --shell bash --external-sources "${shell[@]}" || failed=1
echo "scripts: $((${#scripts[@]} + ${#shell[@]})) linted, $([ $failed -eq 0 ] && echo clean || echo "see above")"
exit $failed

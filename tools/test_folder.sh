#!/usr/bin/env bash
# ./dev test FOLDER [--full | --only REGEX]: builds only what one folder of tests needs, in build/edit, and runs its
# tests. cmake/strata_edited.cmake says what is compiled after an edit.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
source tools/build.sh

name=${1%/} folder=
for candidate in "${name#./}" "tests/$name" "tests/unit/$name"; do
  if compgen -G "$candidate/*_test.cc" >/dev/null; then folder=$(realpath --relative-to . "$candidate"); fi
done
if [ -z "$folder" ]; then
  echo "'$name' is no folder of C++ tests. For Python's, use --only, as in: ./dev test --only client.s3_boto3" >&2
  printf '%s\n' tests/*/*_test.cc tests/unit/*/*_test.cc | awk -F/ '{ print $(NF - 1) }' | sort -u |
    xargs echo "The folders are:" | fold -s >&2
  exit 2
fi
options=() filter=()
case "$#${2:-}" in
  1) options=(--leave-out tests/long_tests.toml) ;;
  2--full) ;;
  3--only) filter=(-R "$3") ;;
  *)
    echo "usage: ./dev test FOLDER [--full | --only REGEX]" >&2
    exit 2
    ;;
esac

# A file stays on the list after its commit, so that its group is not compiled again.
note_edited_sources() {
  local list=build/edit/edited.txt edited
  edited=$({
    cat $list || true
    git diff --name-only HEAD -- '*.cc' || true
  } 2>/dev/null | LC_ALL=C sort -u)
  mkdir -p build/edit
  [ "$edited" = "$(cat $list 2>/dev/null)" ] || echo "$edited" >$list
}

ensure_packages build unit_tests
note_edited_sources
build_preset edit "program_of_${folder//\//_}"
exec "$python" tools/report.py --batch 10 --programs "$(test_programs edit "$folder")" "${options[@]}" \
  "build/edit/$folder" "${filter[@]}"

#!/usr/bin/env bash
# collect.sh BUILD FOLDER: an installation of the build folder that brings its libraries, its fio and their licences.
# It runs from wherever it lies, with glibc 2.35 or newer: the C library itself stays the system's.
set -euo pipefail
build=$(realpath "$1") folder=$(realpath -m "$2")
cd "$(dirname "$(readlink -f "$0")")/../.."
tools/build_fio.sh >&2
cmake --install "$build" --prefix "$folder" >/dev/null
programs=("$folder/bin/strata" "$folder/lib/strata/fio")
strip "${programs[@]}"
needed=$(deploy/libraries.sh "${programs[@]}")
libraries=()
while read -r path file; do
  install -m 644 "$file" "$folder/lib/${path##*/}"
  libraries+=("$file")
done < <(grep -vE '/(ld-linux[^/]*|lib(c|m|dl|rt|pthread|resolv)\.so\.[0-9]+) ' <<<"$needed")
deploy/licenses.sh "$folder/share/doc/strata/licenses" "${libraries[@]}"
python3 deploy/archive/older_glibc.py "$folder/lib" "${programs[@]}"
# RPATH, not RUNPATH: it holds for the libraries of libraries too, and wins over the system's.
patchelf --force-rpath --set-rpath "\$ORIGIN/../lib" "$folder/bin/strata"
patchelf --force-rpath --set-rpath "\$ORIGIN/.." "$folder/lib/strata/fio"

#!/usr/bin/env bash
# release.sh [FOLDER]: the files of a release for this machine's architecture in FOLDER (build/dist without it): wheel,
# Debian package, archive and the three images. SHA256SUMS is written last, and names only what this run has made.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
if [ $# -gt 1 ] || [[ ${1:-} == -* ]]; then
  echo "usage: ./dev release [FOLDER]" >&2
  exit 2
fi
source tools/packages.sh
source tools/build.sh
target=$(realpath -m "${1:-build/dist}")
suffix=$(deploy/version.sh)-$(uname -m)
mkdir -p "$target"
rm -f "$target/SHA256SUMS"

# Here, so that the long steps show their progress.
ensure_packages build packaging full_image csi
build_preset "${STRATA_PRESET:-package}" strata
tools/build_fio.sh

# add_file COMMAND...: the command's last line is the path of what it has made.
files=()
add_file() {
  local path
  path=$("$@" | tail -n 1)
  echo "$path"
  files+=("${path##*/}")
}
add_file deploy/python/build.sh "$target"
add_file deploy/debian/build.sh "$target"
add_file deploy/archive/build.sh "$target"
add_file deploy/container/build.sh "$target/strata-image-$suffix.tar"
add_file deploy/container/build.sh --full "$target/strata-full-image-$suffix.tar"
add_file deploy/container/build.sh --csi "$target/strata-csi-image-$suffix.tar"

sums=$(cd "$target" && sha256sum -- "${files[@]}")
echo "$sums" >"$target/SHA256SUMS"
echo "$target/SHA256SUMS"

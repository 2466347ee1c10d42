#!/usr/bin/env bash
# build.sh [FOLDER]: strata-VERSION-ARCHITECTURE.tar.zst in FOLDER (build/packages without it), to unpack
# anywhere on a Linux with glibc 2.35 or newer.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
source tools/packages.sh
source tools/build.sh
target=$(realpath -m "${1:-build/packages}")
ensure_packages build packaging
preset=${STRATA_PRESET:-package}
build_preset "$preset" strata
version=$("build/$preset/strata" version | cut -d ' ' -f 2)
name=strata-$version-$(uname -m)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
deploy/archive/collect.sh "build/$preset" "$work/$name"
mkdir -p "$target"
tar -C "$work" --owner=0 --group=0 --sort=name -c "$name" | zstd -q -12 -T0 -f -o "$target/$name.tar.zst"
echo "$target/$name.tar.zst"

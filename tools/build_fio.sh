#!/usr/bin/env bash
# build_fio.sh [FOLDER]: builds fio with the http and nbd engines from the source package of this
# Debian or Ubuntu into FOLDER (build/fio without it), with its licence. Their binaries have no http engine.
set -euo pipefail
target=$(realpath -m "${1:-$(dirname "$(readlink -f "$0")")/../build/fio}")
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
source tools/take_turns.sh
take_turns "$target"
if [ -x "$target/fio" ] && [ -f "$target/SOURCE" ]; then exit 0; fi
[ "$(package_source compare)" != conda ] || exit 0  # its fio has the http engine
if ! command -v apt-get >/dev/null; then
  echo "Without apt no fio is built; the comparison uses the one on the PATH, if it has the http engine" >&2
  exit 0
fi
ensure_packages compare

echo "Building fio with its http and nbd engines (up to a minute)"
work=$target-source
rm -rf "$work"
mkdir -p "$work/lists/partial" "$target"
log=$target/build.log

# A source list and package state of our own: the machine's configuration stays as it is. Sources come
# from the archive that has the machine's own fio package: Debian's main, or Ubuntu's universe.
keyrings=$(find /usr/share/keyrings -name 'debian-archive-keyring.*' -o -name 'ubuntu-archive-keyring.gpg' | paste -sd ,)
for origin in Debian:main Ubuntu:universe; do
  apt-get indextargets --format "deb-src [signed-by=$keyrings] \$(REPO_URI) \$(RELEASE) ${origin#*:}" \
    'Identifier: Packages' "Origin: ${origin%:*}" "Component: ${origin#*:}"
done | sort -u >"$work/sources.list"
[ -s "$work/sources.list" ] || {
  echo "apt knows neither Debian's main nor Ubuntu's universe on this machine; run 'apt-get update' first" >&2
  exit 1
}
apt_options=(
  -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null
  -o "Dir::State::Lists=$work/lists" -o "Dir::Cache::pkgcache=" -o "Dir::Cache::srcpkgcache="
  -o APT::Sandbox::User=root
)
compiler=${CC:-gcc}
if command -v ccache >/dev/null; then compiler="ccache $compiler"; fi
export CCACHE_NOHASHDIR=1  # so that checkouts share the objects
# Packages ship it, so it is not made for this processor, and links nothing that the comparison does not use.
{
  apt-get "${apt_options[@]}" update -q &&
    (cd "$work" && apt-get "${apt_options[@]}" source -q fio) &&
    cd "$work"/fio-*/ &&
    ./configure --enable-libnbd --extra-cflags=-Wno-error --disable-native --disable-rados --disable-rbd \
      --disable-rdma --disable-gfapi --disable-pmem --disable-numa --disable-tcmalloc &&
    make -j"$(nproc)" CC="$compiler" fio
} >"$log" 2>&1 || {
  tail -n 20 "$log" >&2
  echo "fio could not be built; the whole output is in $log" >&2
  exit 1
}
cp "$work"/fio-*/fio "$target/fio.new"
engines=$("$target/fio.new" --enghelp)
for engine in http nbd io_uring; do
  grep -qw "$engine" <<<"$engines" || {
    echo "the fio just built lacks the engine $engine; see $log" >&2
    exit 1
  }
done
cp "$work"/fio-*/COPYING "$work"/fio-*/MORAL-LICENSE "$target/"
version=$(sed -n 's/^Version: \([0-9]\)/\1/p' "$work"/fio_*.dsc | head -n 1)
cat >"$target/SOURCE" <<TEXT
This is fio (GPL-2.0: see COPYING), built from the unchanged source package fio $version of $(sed -n 's/^PRETTY_NAME=//p' /etc/os-release)
by tools/build_fio.sh of Strata's sources. Get that source with: apt-get source fio=$version
Debian keeps every version at https://snapshot.debian.org/package/fio/; fio's home is https://github.com/axboe/fio.
TEXT
mv "$target/fio.new" "$target/fio"
rm -rf "$work"

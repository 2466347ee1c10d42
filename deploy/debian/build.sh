#!/usr/bin/env bash
# build.sh [FOLDER]: strata_VERSION_ARCHITECTURE.deb in FOLDER (build/packages without it).
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
source tools/packages.sh
source tools/build.sh
target=$(realpath -m "${1:-build/packages}")
ensure_packages build packaging
preset=${STRATA_PRESET:-package}
build_preset "$preset" strata
needed=$(deploy/libraries.sh "build/$preset/strata")
while read -r _ file; do
  [ -z "$(deploy/package_of.sh "$file")" ] || continue
  echo "build/$preset/strata needs $file, which is in no Debian package. Build it without STRATA_PRESET and CXX." >&2
  exit 1
done <<<"$needed"
version=$("build/$preset/strata" version | cut -d ' ' -f 2)
architecture=$(dpkg --print-architecture)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
tools/build_fio.sh
DESTDIR=$root cmake --install "build/$preset" --prefix /usr --strip >/dev/null
strip "$root/usr/lib/strata/fio"
deploy/licenses.sh "$root/usr/share/doc/strata/licenses"
gzip -9n "$root"/usr/share/man/man1/*.1
install -D -m 644 -t "$root/lib/systemd/system" deploy/debian/strata.service deploy/debian/strata.socket
install -D -m 644 -t "$root/etc/strata" deploy/debian/strata.toml
install -D -m 644 LICENSE "$root/usr/share/doc/strata/copyright"
mkdir -p "$root/DEBIAN" "$work/debian"
install -m 755 -t "$root/DEBIAN" deploy/debian/postinst deploy/debian/prerm deploy/debian/postrm
echo /etc/strata/strata.toml >"$root/DEBIAN/conffiles"
printf 'Source: strata\n\nPackage: strata\nArchitecture: any\n' >"$work/debian/control" # dpkg-shlibdeps wants one
depends=$(cd "$work" && dpkg-shlibdeps --warnings=0 -l"/usr/lib/$(dpkg-architecture -qDEB_HOST_MULTIARCH)" \
  -O root/usr/bin/strata root/usr/lib/strata/fio | sed 's/^shlibs:Depends=//')
cat >"$root/DEBIAN/control" <<TEXT
Package: strata
Version: $version
Architecture: $architecture
Maintainer: Strata developers <strata@localhost>
Installed-Size: $(du -sk --exclude=DEBIAN "$root" | cut -f 1)
Depends: $depends, libcurl4, adduser, python3 (>= 3.11)
Recommends: ca-certificates, libnbd-bin
Suggests: python3-matplotlib, qemu-utils, nbd-client, s3fs, librados2, librbd1
Section: admin
Priority: optional
Description: S3-compatible object server and block-volume server
 One program that serves S3 for whole objects and NBD, ublk or vhost-user for virtual disks, with a
 benchmark that shows which of the two a job needs.
TEXT
mkdir -p "$target"
dpkg-deb --root-owner-group -Zxz --build "$root" "$target/strata_${version}_$architecture.deb" >/dev/null
echo "$target/strata_${version}_$architecture.deb"

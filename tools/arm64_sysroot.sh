#!/usr/bin/env bash
# arm64_sysroot.sh: Debian's arm64 libraries and headers in build/arm64-sysroot, for the preset arm64. Package
# lists and state are kept there too: this machine's own stay as they are.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
root=$PWD/build/arm64-sysroot
libraries=()
for package in "${packages_build[@]}"; do
  case "$package" in lib*-dev | prometheus-cpp-dev | nlohmann-json3-dev) libraries+=("$package") ;; esac
done
[ "$(cat "$root/complete" 2>/dev/null)" != "${libraries[*]}" ] || exit 0
echo "Fetching Debian's arm64 libraries into build/arm64-sysroot"
rm -rf "$root"
state=$root/apt
mkdir -p "$state"/{lists,archives}/partial "$root/usr/lib" "$root/usr/include"
: >"$state/status"
keyring=/usr/share/keyrings/debian-archive-keyring.gpg
apt-get indextargets --format "deb [signed-by=$keyring arch=arm64] \$(REPO_URI) \$(RELEASE) main" \
  'Identifier: Packages' 'Origin: Debian' 'Component: main' | sort -u >"$state/sources.list"
options=(
  -o APT::Architecture=arm64 -o APT::Architectures::=arm64 -o "Dir::State::status=$state/status"
  -o "Dir::Etc::SourceList=$state/sources.list" -o Dir::Etc::SourceParts=/dev/null
  -o "Dir::State::Lists=$state/lists" -o "Dir::Cache::archives=$state/archives"
  -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o APT::Sandbox::User=root
)
{
  apt-get "${options[@]}" update -q
  apt-get "${options[@]}" install -q -y --download-only --no-install-recommends libstdc++-12-dev "${libraries[@]}"
  for package in "$state"/archives/*.deb; do dpkg-deb -x "$package" "$root/unpacked"; done
} >"$root/fetch.log" 2>&1 || {
  tail -n 20 "$root/fetch.log" >&2
  exit 1
}
# Debian's packages have libraries in /lib and in /usr/lib, which are one folder on a system.
cp -a "$root/unpacked/usr/." "$root/usr/"
cp -a "$root/unpacked/lib/." "$root/usr/lib/"
ln -s usr/lib "$root/lib"
# Some CMake packages name their files from the root of a system.
find "$root/usr/lib" -path '*/cmake/*' -name '*.cmake' -exec sed -i "s|\"/usr|\"$root/usr|g" {} +
rm -rf "$root/unpacked" "$state"
echo "${libraries[*]}" >"$root/complete"

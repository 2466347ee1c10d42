#!/usr/bin/env bash
# licenses.sh [--without-program] FOLDER FILE...: writes into FOLDER the licences of the Debian packages that the files
# come from and of those that are compiled into the program, with a list of their versions and where their sources are.
set -euo pipefail
compiled_in=(/usr/include/{boost/version.hpp,CLI/CLI.hpp,nlohmann/json.hpp} /usr/share/nodejs/react{,-dom}/package.json)
# Those of cmake/strata_archives.cmake.
compiled_in+=(/usr/include/{rocksdb/db,snappy,zlib,bzlib,lz4,zstd,re2/re2,argon2,liburing,gperftools/tcmalloc}.h /usr/include/pugixml.hpp)
if [ "$1" = --without-program ]; then
  compiled_in=()
  shift
fi
folder=$1
shift

# dpkg knows a file under one of its paths, with or without /usr.
package_of() {
  local real
  real=$(readlink -f "$1")
  dpkg-query -S "$real" "${real#/usr}" 2>/dev/null | grep -v '^diversion' | sed 's/[:,].*//;q' || true
}

mkdir -p "$folder/common"
{
  echo "These come unchanged from $(sed -n 's/^PRETTY_NAME=//p' /etc/os-release), apart from symbol versions and search paths."
  echo "Get a source with 'apt-get source NAME=VERSION', or at https://snapshot.debian.org/package/NAME/."
  echo "The texts that the licence files find in /usr/share/common-licenses are in common/ here."
  echo
} >"$folder/README"
for file in "$@" "${compiled_in[@]}"; do package_of "$file"; done | sort -u | while read -r package; do
  cp "/usr/share/doc/$package/copyright" "$folder/$package.txt"
  # shellcheck disable=SC2016 # dpkg-query's fields
  dpkg-query -W -f '${Package}: source ${source:Package}=${source:Version}\n' "$package" | head -n 1 >>"$folder/README"
done
for file in "$@"; do
  [[ $file != *.so* || $file =~ ^(/usr)?/(lib|share)/ || -n $(package_of "$file") ]] ||
    echo "${file##*/} is not this system's, so its licence is not included. Add it before you pass this on."
done | sort -u | tee -a "$folder/README" >&2
cp -L /usr/share/common-licenses/* "$folder/common/"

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
package_of=$(dirname "$(readlink -f "$0")")/package_of.sh

mkdir -p "$folder/common"
{
  echo "These come unchanged from $(sed -n 's/^PRETTY_NAME=//p' /etc/os-release), apart from symbol versions and search paths."
  echo "Get a source with 'apt-get source NAME=VERSION', or at https://snapshot.debian.org/package/NAME/."
  echo "The texts that the licence files find in /usr/share/common-licenses are in common/ here."
  echo
} >"$folder/README"
for file in "$@" "${compiled_in[@]}"; do
  package=$("$package_of" "$file")
  if [ -n "$package" ]; then
    echo "$package"
  elif [[ ${file##*/} == lib*.so* ]]; then
    echo "${file##*/} is in no package of this system, so its licence is missing. Add it before you pass this on." |
      tee -a "$folder/README" >&2
  fi
done | sort -u | while read -r package; do
  cp "/usr/share/doc/$package/copyright" "$folder/$package.txt"
  # shellcheck disable=SC2016 # dpkg-query's fields
  dpkg-query -W -f '${Package}: source ${source:Package}=${source:Version}\n' "$package" | head -n 1 >>"$folder/README"
done
cp -L /usr/share/common-licenses/* "$folder/common/"

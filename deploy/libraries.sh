#!/usr/bin/env bash
# libraries.sh FILE...: the shared libraries that the files need, and the dynamic linker. Each line has the path where
# a program looks for one, a space, and the file to put there.
# ldd prints "libx.so.1 => /lib/libx.so.1 (0x...)" and "/lib64/ld-linux-x86-64.so.2 (0x...)"; it fails for scripts.
set -euo pipefail

needs() {
  local file curl
  for file in "$@"; do
    ldd "$file" 2>&1 || true
    if [ "${file##*/}" = strata ]; then  # it loads libcurl only when it needs it, so ldd does not name that
      curl=$(/sbin/ldconfig -p | awk '$1 == "libcurl.so.4" && !seen++ {print $NF}')
      echo "libcurl.so.4 => $curl"
      ldd "$curl"
    fi
  done
}

# A newer compiler may have put its libraries before Debian's, or in their place. They are taken only if a file needs them.
debians=$(mktemp -d)
trap 'rm -r "$debians"' EXIT
for file in $(dpkg-query -L libstdc++6 libgcc-s1 2>/dev/null | grep -E '/lib(stdc\+\+|gcc_s)\.so[.0-9]+$'); do
  [ -L "$file" ] || ln -sf "$file" "$debians/$(basename "$file" | cut -d . -f 1-3)"
done
found=$(LD_LIBRARY_PATH=${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}$debians needs "$@")
[[ $found != *"' not found (required by "* ]] || found=$(needs "$@")
if missing=$(grep ' => not found$' <<<"$found" | sort -u); then
  printf 'The package would lack libraries that this system does not have either:\n%s\n' "$missing" >&2
  exit 1
fi

awk '$2 == "=>" && $3 ~ /^\// {print $3} $1 ~ /^\// && $2 ~ /^\(/ {print $1}' <<<"$found" | sort -u | while read -r path; do
  file=$(readlink -f "$path")
  [[ $path =~ ^(/usr)?/lib ]] || path=/lib/$(uname -m)-linux-gnu/${path##*/}  # an image has no ld.so.cache
  echo "$path $file"
done

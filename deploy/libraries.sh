#!/usr/bin/env bash
# libraries.sh FILE...: the paths of the shared libraries that the files need, and of the dynamic linker.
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

# A newer compiler may have put its libraries before the system's. They are taken only if a file needs them.
found=$(LD_LIBRARY_PATH=${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}/lib/$(uname -m)-linux-gnu needs "$@")
[[ $found != *"' not found (required by "* ]] || found=$(needs "$@")
awk '$2 == "=>" && $3 ~ /^\// {print $3} $1 ~ /^\// && $2 ~ /^\(/ {print $1}' <<<"$found" | sort -u

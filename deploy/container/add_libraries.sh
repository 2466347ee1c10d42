#!/usr/bin/env bash
# add_libraries.sh ROOT FILE...: copies the libraries that the files need into an image's root, and prints the originals.
set -euo pipefail
"$(dirname "$(readlink -f "$0")")/../libraries.sh" "${@:2}" | while read -r path file; do
  install -D -m 755 "$file" "$1$path"
  echo "$file"
done

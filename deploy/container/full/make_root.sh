#!/usr/bin/env bash
# make_root.sh BUILD FOLDER: the root filesystem of the full image: that of the plain one, and a shell, curl, the names
# of the programs that it replaces, the AWS CLI, and the comparison with Python and fio.
set -euo pipefail
build=$(realpath "$1") root=$(realpath -m "$2")
cd "$(dirname "$(readlink -f "$0")")/../../.."
tools/build_fio.sh >&2
cmake --install "$build" --prefix "$root/usr" >/dev/null
strip "$root/usr/lib/strata/fio"
deploy/container/make_root.sh "$build/strata" "$root"
ln -s usr/bin "$root/bin"
mkdir -p "$root/root"
echo 'root:x:0:0:root:/root:/bin/sh' >>"$root/etc/passwd"
echo 'root:x:0:' >>"$root/etc/group"

version=$(/usr/bin/python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])')
dpkg -L python3-minimal "python$version-minimal" "libpython$version-minimal" "libpython$version-stdlib" |
  grep -E '^/usr/(bin|lib)/' | while read -r path; do
  if [ ! -d "$path" ] || [ -L "$path" ]; then printf '%s\n' "${path#/}"; fi
done | sort -u | tar -C / -c --no-recursion -T - | tar -C "$root" -x
programs=(/bin/bash /bin/busybox /usr/bin/curl)
install -m 755 -t "$root/usr/bin" "${programs[@]}"
for applet in $(/bin/busybox --list); do [ -e "$root/usr/bin/$applet" ] || ln -s busybox "$root/usr/bin/$applet"; done
install -m 755 deploy/container/full/docker-entrypoint.sh "$root/usr/bin/"
install -m 755 deploy/container/full/mc.sh "$root/usr/bin/mc"
for name in localstack awslocal; do install -m 755 "deploy/container/full/$name.sh" "$root/usr/bin/$name"; done
mkdir -p "$root/usr/local/bin"
ln -s ../../bin/docker-entrypoint.sh "$root/usr/local/bin/"
copyrights=$(deploy/container/full/add_aws_clients.sh "$root")
mapfile -t aws_clients <<<"$copyrights"
for name in minio azurite azurite-blob fake-gcs-server; do
  printf '#!/bin/sh\nexec /usr/bin/strata %s "$@"\n' "$name" >"$root/usr/bin/$name"
  chmod 755 "$root/usr/bin/$name"
done

mapfile -t linked < <(find "$root/usr" -type f \( -name '*.so' -o -path '*/usr/bin/*' -o -name fio \))
needed=$(deploy/container/add_libraries.sh "$root" "${linked[@]}")
mapfile -t libraries <<<"$needed"
deploy/licenses.sh "$root/usr/share/doc/strata/licenses" "${libraries[@]}" "${programs[@]}" /usr/bin/python3 \
  "${aws_clients[@]}"

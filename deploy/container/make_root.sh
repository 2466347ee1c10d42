#!/usr/bin/env bash
# make_root.sh PROGRAM FOLDER: the root filesystem of the image: the program, every library it needs (Ceph's
# too), the dynamic linker, a user of id 1000 and an empty /data that belongs to it.
set -euo pipefail
program=$1 root=$2
mkdir -p "$root"/{usr/bin,etc,tmp,data,run}
install -m 755 "$program" "$root/usr/bin/strata"
strip "$root/usr/bin/strata"
deploy=$(dirname "$(readlink -f "$0")")/..
# The program loads Ceph's libraries only when it needs them, so ldd does not name them.
mapfile -t ceph < <(/sbin/ldconfig -p | awk '$1 ~ /^(librados.so.2|librbd.so.1)$/ && !seen[$1]++ {print $NF}')
if [ ${#ceph[@]} -ne 2 ]; then
  echo "The image needs Ceph's libraries: apt-get install librados2 librbd1" >&2
  exit 1
fi
for library in "${ceph[@]}"; do install -D -m 755 "$library" "$root$library"; done
needed=$("$deploy/container/add_libraries.sh" "$root" "$program" "${ceph[@]}")
mapfile -t libraries <<<"$needed"
"$deploy/licenses.sh" "$root/usr/share/doc/strata/licenses" "${ceph[@]}" "${libraries[@]}"
install -m 644 "$deploy/../LICENSE" "$root/usr/share/doc/strata/"
# For snapshots at an https:// endpoint.
install -D -m 644 /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/ca-certificates.crt"
echo 'strata:x:1000:1000:Strata:/data:/usr/bin/strata' >"$root/etc/passwd"
echo 'strata:x:1000:' >"$root/etc/group"
chmod 1777 "$root/tmp"
chown 1000:1000 "$root/data" 2>/dev/null || true # the archive says whose it is, whoever builds it

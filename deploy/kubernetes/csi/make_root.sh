#!/usr/bin/env bash
# make_root.sh FOLDER: the root filesystem of the driver's image: Python with the packages that the driver uses, the
# programs that it runs, and every library that these need. All of it comes from this machine's Debian packages.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")"
root=$1
python=(
  python3-minimal python3.11-minimal libpython3.11-minimal libpython3.11-stdlib
  python3-grpcio python3-protobuf python3-botocore python3-dateutil python3-jmespath python3-urllib3 python3-six
  python3-requests python3-certifi python3-chardet python3-idna python3-libnbd
)
programs=(
  mount umount losetup blkid blockdev modprobe
  mkfs.ext4 e2fsck resize2fs mkfs.xfs xfs_growfs
  nbd-client nbdinfo
)
mkdir -p "$root"/{usr/bin,usr/lib/strata-csi,etc/pki/libnbd,tmp,run,proc,sys,dev,csi,var/lib}
ln -s usr/bin "$root/bin"
ln -s usr/bin "$root/sbin"

# Of botocore's descriptions of all of AWS, those of EC2.
dpkg -L "${python[@]}" | grep -E '^/usr/(bin|lib)/' |
  grep -vE '/__pycache__|/botocore/data/([^e][^/]*|e[^c][^/]*|ec[^2][^/]*|ec2[^/]+)/|/botocore/data/ec2/201[45]' |
  while read -r path; do
    if [ ! -d "$path" ] || [ -L "$path" ]; then printf '%s\n' "${path#/}"; fi
  done | sort -u | tar -C / -c --no-recursion -T - | tar -C "$root" -x
licensed=()  # a file of each package
for package in "${python[@]}"; do licensed+=("/usr/share/doc/$package/copyright"); done
for program in "${programs[@]}"; do
  found=$(PATH=$PATH:/usr/sbin:/sbin command -v "$program") || { echo "make_root.sh: no $program here" >&2; exit 1; }
  install -m 755 "$(readlink -f "$found")" "$root/usr/bin/$program"
  licensed+=("$found")
done
cp -r strata_csi "$root/usr/lib/strata-csi/"
rm -rf "$root/usr/lib/strata-csi/strata_csi/__pycache__"
protoc --python_out="$root/usr/lib/strata-csi" csi.proto

mapfile -t linked < <(find "$root/usr" -type f \( -name '*.so*' -o -path '*/usr/bin/*' \))
needed=$(../../container/add_libraries.sh "$root" "${linked[@]}")
mapfile -t libraries <<<"$needed"
../../licenses.sh --without-program "$root/usr/share/doc/strata/licenses" "${licensed[@]}" "${libraries[@]}"
install -m 644 ../../../LICENSE "$root/usr/share/doc/strata/"
# Compiled once here: containers start with a root that they cannot write to.
/usr/bin/python3 -m compileall -q --invalidation-mode unchecked-hash -s "$root" -p / "$root/usr/lib"
cp /etc/mke2fs.conf "$root/etc/"
install -D -m 644 /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/ca-certificates.crt"
echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
echo 'root:x:0:0:root:/:/usr/bin/python3' >"$root/etc/passwd"
chmod 1777 "$root/tmp"

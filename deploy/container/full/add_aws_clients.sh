#!/usr/bin/env bash
# add_aws_clients.sh ROOT: copies Debian's AWS CLI and boto3, which LocalStack's init scripts use, into a root
# filesystem. Prints one file of each package, for deploy/licenses.sh.
set -euo pipefail
root=$1
declare -A copied

# With the Python libraries that it depends on.
copy_package() {
  local package=$1 path needed
  [ -z "${copied[$package]:-}" ] || return 0
  copied[$package]=1
  dpkg -L "$package" | while read -r path; do
    if [[ $path == /usr/bin/aws || $path == /usr/lib/python3/* && -f $path ]]; then printf '%s\n' "${path#/}"; fi
  done | tar -C / -c --dereference -T - | tar -C "$root" -x
  echo "/usr/share/doc/$package/copyright"
  # shellcheck disable=SC2016 # dpkg-query's field
  for needed in $(dpkg-query -W -f '${Depends}' "$package" | grep -oE 'python3-[a-z0-9.+-]+'); do
    if [ -e "/usr/share/doc/$needed/copyright" ]; then copy_package "$needed"; fi
  done
}

# cryptography names the last one only by a virtual package.
for one in awscli python3-boto3 python3-cffi-backend; do copy_package $one; done
# awscrt aborts without this provider of OpenSSL's.
provider=$(dpkg -L "libssl3:$(dpkg --print-architecture)" | grep '/legacy\.so$')
install -D -m 644 "$provider" "$root$provider"

# Only the CLI's help and completion read these.
libraries=$root/usr/lib/python3/dist-packages
rm -rf "$libraries/awscli/examples" "$libraries/awscli/data/ac.index"

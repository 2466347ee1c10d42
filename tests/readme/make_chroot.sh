#!/usr/bin/env bash
# make_chroot.sh FOLDER: a minimal Debian 12 with the user `reader`, who may use sudo. Needs root.
set -euo pipefail
root=$1
cd "$(dirname "$(readlink -f "$0")")/../.."
source tools/packages.sh
ensure_packages toolchains

# shellcheck disable=SC2016 # apt's field
archive=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Component: main' | sed -n 1p)
echo "Installing Debian 12 into $root"
mkdir -p "$root"
debootstrap --variant=minbase --include=ca-certificates,git,sudo bookworm "$root" "$archive" >"$root.log"
# How this machine reaches its packages.
for file in /etc/hosts /etc/pip.conf /usr/local/share/ca-certificates/*.crt; do
  [ ! -f "$file" ] || cp --parents "$file" "$root"
done
echo "127.0.0.1 $(hostname)" >>"$root/etc/hosts"
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"  # packages start no services
chmod +x "$root/usr/sbin/policy-rc.d"
chroot "$root" update-ca-certificates >>"$root.log"
chroot "$root" useradd --create-home --shell /bin/bash reader
echo 'reader ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/reader"

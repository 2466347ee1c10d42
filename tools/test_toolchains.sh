#!/usr/bin/env bash
# test_toolchains.sh [debian13] [conda]: builds a copy of the checkout with other compilers and libraries than Debian
# 12's, below build/toolchains, and runs tests and the first steps there. Needs root. The last line is a plain summary.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
work=$PWD/build/toolchains

# Only what differs is copied, and gets the time of now: a second run then builds just that. With its own time, a
# file that was edited during the last run would look older than what was built from its last copy.
copy_checkout() {
  local file
  mkdir -p "$1"
  rm -rf "$1/.git"
  while IFS= read -r -d '' file; do
    [ -e "$file" ] || rm "$1/$file"
  done < <(find "$1" -path "$1/build" -prune -o ! -type d -printf '%P\0')
  while IFS= read -r -d '' file; do
    [ ! -e "$file" ] || cmp -s "$file" "$1/$file" || cp -P --parents "$file" "$1"
  done < <(git ls-files -z --cached --others --exclude-standard)
}

# install_debian RELEASE ROOT: the smallest system, from the archive that this machine uses.
install_debian() {
  local archive
  ensure_packages toolchains
  [ ! -f "$2/etc/apt/sources.list" ] || [ -d "$2/debootstrap" ] || return 0
  # shellcheck disable=SC2016 # apt's field
  archive=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Component: main' | sed -n 1p)
  echo "Installing Debian $1 into $2"
  debootstrap --variant=minbase --include=ca-certificates "$1" "$2" "$archive" >"$work/debootstrap.log"
}

# inside ROOT COMMAND...
inside() {
  # shellcheck disable=SC2016 # for the inner shell
  tools/own_mounts.sh bash -euc 'mount --bind "$0" "$0"; mount -t proc proc "$0/proc"; mount --rbind /dev "$0/dev"
    mount --rbind /sys "$0/sys"; exec chroot "$0" "$@"' "$@"
}

# Debian 13's own packages.
try_debian13() {
  local root=$work/debian13
  install_debian trixie "$root"
  copy_checkout "$root/src"
  inside "$root" env PATH=/usr/sbin:/usr/bin /src/tests/toolchains/build_and_try.sh
}

# conda-forge's packages, for an ordinary user who has nothing but micromamba.
try_conda() {
  local root=$work/without-apt file certificates=/etc/ssl/certs/ca-certificates.crt
  install_debian bookworm "$root"
  rm -f "$root"/usr/bin/{apt,dpkg}*
  cp "$(command -v micromamba)" "$root/usr/bin/"
  for file in /etc/hosts /etc/pip.conf $certificates; do  # how this machine reaches its packages
    [ ! -f "$file" ] || cp --parents "$file" "$root"
  done
  [ -d "$root/home/user" ] || chroot "$root" useradd --create-home user
  copy_checkout "$root/home/user/strata"
  git clone --quiet --bare --no-hardlinks . "$root/home/user/strata/.git"  # the released commits' tests
  git config --file "$root/home/user/strata/.git/config" core.bare false
  chroot "$root" chown -R user: /home/user/strata
  inside "$root" setpriv --reuid user --regid user --clear-groups --reset-env \
    /home/user/strata/tests/toolchains/without_root.sh
}

mkdir -p "$work"
[ $# -gt 0 ] || set -- debian13 conda
passed=0 failed=0
for name in "$@"; do
  echo "== $name"
  # Not as the condition of an if, where a failed step would not end it.
  set +e
  (set -e; "try_$name")
  status=$?
  set -e
  if [ $status -eq 0 ]; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
done
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]

#!/usr/bin/env bash
# test_toolchains.sh [debian13] [conda]: builds a copy of the checkout with other compilers and libraries than Debian
# 12's, below build/toolchains, and runs the unit tests and the first steps there. The last line is a plain summary.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
work=$PWD/build/toolchains

# Only what differs is copied, and gets the time of now: a second run then builds just that. With its own time, a
# file that was edited during the last run would look older than what was built from its last copy.
copy_checkout() {
  local file
  mkdir -p "$1"
  while IFS= read -r -d '' file; do
    [ -e "$file" ] || rm "$1/$file"
  done < <(find "$1" -path "$1/build" -prune -o ! -type d -printf '%P\0')
  while IFS= read -r -d '' file; do
    [ ! -e "$file" ] || cmp -s "$file" "$1/$file" || cp -P --parents "$file" "$1"
  done < <(git ls-files -z --cached --others --exclude-standard)
}

# Debian 13's own packages in a chroot, from the archive that this machine uses. Needs root.
try_debian13() {
  local root=$work/debian13 archive
  ensure_packages toolchains
  if [ ! -f "$root/etc/apt/sources.list" ] || [ -d "$root/debootstrap" ]; then
    # shellcheck disable=SC2016 # apt's field
    archive=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Component: main' | sed -n 1p)
    echo "Installing Debian 13 into $root"
    debootstrap --variant=minbase --include=ca-certificates trixie "$root" "$archive" >"$work/debootstrap.log"
  fi
  copy_checkout "$root/src"
  # shellcheck disable=SC2016 # for the inner shell
  unshare --mount bash -euc 'mount -t proc proc "$0/proc"; mount --rbind /dev "$0/dev"; mount --rbind /sys "$0/sys"
    exec chroot "$0" env PATH=/usr/sbin:/usr/bin /src/tests/toolchains/build_and_try.sh' "$root"
}

# conda-forge's newest GCC, fmt, Boost and RocksDB, with a PATH on which there is no apt.
try_conda() {
  local prefix=$work/conda tool
  if ! cmp -s tests/toolchains/conda.txt "$prefix/env/conda.txt"; then
    echo "Installing conda-forge's compiler and libraries into $prefix/env"
    rm -rf "$prefix/env"
    micromamba create -q -y -p "$prefix/env" -c conda-forge --file tests/toolchains/conda.txt
    cp tests/toolchains/conda.txt "$prefix/env/"
  fi
  copy_checkout "$prefix/src"
  mkdir -p "$prefix/bin"
  for tool in /usr/bin/*; do
    case "${tool##*/}" in apt* | dpkg* | ccache) ;; *) ln -sfn "$tool" "$prefix/bin/" ;; esac
  done
  PATH=$prefix/env/bin:$prefix/bin CXX=g++ CMAKE_PREFIX_PATH=$prefix/env CXXFLAGS="-isystem $prefix/env/include" \
    LDFLAGS="-L$prefix/env/lib -Wl,-rpath,$prefix/env/lib" "$prefix/src/tests/toolchains/build_and_try.sh"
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

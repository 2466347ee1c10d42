# What Debian 12 packages each task needs, and their installation: by apt, or else from conda-forge. Sourced by ./dev and
# the tools, at the top of the checkout.
# shellcheck source=tools/conda.sh
source "$(dirname "${BASH_SOURCE[0]}")/conda.sh"

# The Python of .python-version, or else the system's. pyenv has a command even for a version that it has not selected.
find_python() {
  local file name
  file=$(dirname "${BASH_SOURCE[0]}")/../.python-version
  [ -f "$file" ] && name=python$(<"$file") &&
    "$name" -I -c 'import ensurepip, os, sys; print(os.path.realpath(sys.executable))' 2>/dev/null || echo /usr/bin/python3
}

# ensure_packages may change these: the Python of the tools and clients, and CMake's toolchain file, if one is needed.
python=$(find_python)
toolchain=

packages_build=(
  g++ cmake ninja-build pkg-config ccache git ca-certificates
  libboost-dev liburing-dev librocksdb-dev libxxhash-dev libisal-dev libssl-dev libpugixml-dev libcli11-dev
  libgoogle-perftools-dev libtomlplusplus-dev nlohmann-json3-dev libspdlog-dev libfmt-dev prometheus-cpp-dev
  librados-dev librbd-dev  # the headers only: Ceph's libraries are loaded at run time
  libargon2-dev  # the bodies of MinIO's admin calls
  libre2-dev  # regular expressions and globs
  libcurl4-openssl-dev  # snapshots at another S3 endpoint
  esbuild node-react node-react-dom  # the web console's page
)
packages_test=(
  libgtest-dev librapidcheck-dev python3 python3-venv curl
  mold  # links the test programs
  file  # without it nbdinfo prints garbage for a volume's content
  valgrind fio libnbd-bin fuse3 qemu-utils e2fsprogs xfsprogs btrfs-progs mount util-linux rclone python3-boto3 openssl
  postgresql qemu-system-x86 busybox-static nbd-client
  python3-matplotlib s3fs chromium  # the comparison: its charts, a mounted bucket, a look at its page
  s3cmd restic  # and s3fs, rclone: clients of S3
  python3-libnbd  # nbdsh
  redis-server python3-lmdb git  # under crash-test
  protobuf-compiler python3-grpcio python3-protobuf  # the CSI driver
)
packages_clients=(  # what ./dev env gives a terminal, beside the clients from PyPI
  python3 python3-venv curl libnbd-bin file qemu-utils
  fuse3 e2fsprogs mount util-linux  # volume attach and crash-test
)
packages_ceph=(ceph-mon ceph-osd ceph-mgr ceph-common librbd1 python3-rados fio haproxy nftables)  # a cluster on loopback
packages_bench_ceph=(radosgw wrk)  # beside it
packages_maven=(maven default-jdk-headless)
packages_cert=(openssl)
packages_lint=(clang-19 clang-tidy-19 clang-format-19)
packages_editor=(clangd-19)
packages_scripts=(flake8 mypy shellcheck)
packages_page=(nodejs node-typescript)  # types and tests of the web console's page
packages_fuzz=(clang-19 libclang-rt-19-dev)
packages_sanitizers=(clang-19 libclang-rt-19-dev llvm-19)  # the last names the functions in a report
packages_compare=(
  gcc make dpkg-dev libnbd-dev libcurl4-openssl-dev libssl-dev libaio-dev zlib1g-dev
  python3 python3-matplotlib                                   # what measures, and draws
  libnbd-bin fuse3 e2fsprogs mount util-linux s3fs rclone      # a volume attached, a bucket mounted
)
packages_bench=(
  wrk fio openssl python3 libc6 libcrypt1 libpcre2-8-0 libssl3 zlib1g  # the last five are nginx's
)
packages_bench_block=(
  fio nbdkit python3 qemu-utils qemu-system-common         # the last has qemu-storage-daemon
  qemu-system-x86 busybox-static nbd-client curl           # a guest that has ublk
)
packages_bench_crash=(fio python3 e2fsprogs xfsprogs mount)
packages_bench_fault_test=(curl python3)
packages_bench_full=(postgresql xfsprogs libc6 libcrypt1 libpcre2-8-0 libssl3 zlib1g)  # the last are nginx's
packages_profile=(linux-perf)
packages_arm64=(g++-aarch64-linux-gnu qemu-user-static)
packages_unit_tests=(libgtest-dev librapidcheck-dev curl libnbd-bin mold python3)  # for the C++ tests alone
packages_toolchains=(debootstrap)
packages_full_image=(bash busybox-static curl python3 awscli python3-boto3)  # beside the program and fio
packages_packaging=(patchelf zstd dpkg-dev binutils python3)
packages_csi=(  # what the CSI driver's image is made of
  python3-minimal python3-grpcio python3-protobuf python3-botocore protobuf-compiler
  nbd-client libnbd-bin python3-libnbd e2fsprogs xfsprogs mount util-linux kmod
)
packages_packages=(podman runc uidmap podman-compose python3-yaml python3-boto3 file iproute2 qemu-utils)  # to try them

# The groups that conda-forge's environment stands in for.
conda_groups=(build test page clients compare cert unit_tests bench_fault_test)

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}
may_install() {
  [ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null || { command -v sudo >/dev/null && [ -t 0 ] && sudo -v; }
}

# A new machine often runs apt by itself. apt can wait for dpkg's lock, but not for that of its lists.
update_package_lists() {
  local output attempt
  for attempt in {1..60}; do
    output=$(as_root env LC_ALL=C apt-get update -q 2>&1) && return 0
    [[ $output == *"Could not get lock /"* && $attempt -lt 60 ]] || break
    sleep 2
  done
  echo "$output"
  return 1
}

# install_packages FILE PACKAGE...: on other systems than Debian 12, those that apt does not know go into the file.
install_packages() {
  local absent=$1 known=() package
  shift
  update_package_lists || return 1
  for package in "$@"; do
    if grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release || apt-get install -qs "$package" >/dev/null 2>&1; then
      known+=("$package")
    else
      echo "This system has no package $package; going on without it"
      mkdir -p "$(dirname "$absent")" && echo "$package" >>"$absent"
    fi
  done
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends \
    -o DPkg::Lock::Timeout=600 "${known[@]}"
}

# A package that this release of the distribution does not have is looked for once.
absent_packages=build/absent-packages.txt

# missing_packages GROUP...: one on each line.
missing_packages() {
  local wanted=() group
  for group in "$@"; do
    local -n list="packages_$group"
    wanted+=("${list[@]}")
  done
  comm -23 <(printf '%s\n' "${wanted[@]}" | sort -u) <({
    dpkg-query -W -f '${db:Status-Status} ${Package}\n' | sed -n 's/^installed //p' || true
    cat $absent_packages
  } 2>/dev/null | sort -u)
}

has_apt() { command -v apt-get >/dev/null && command -v dpkg-query >/dev/null; }

# Before Debian 12, and so on Ubuntu 22.04, GCC, CMake and RocksDB are too old. The C library dates derived systems too.
apt_fits() { has_apt && glibc_is_at_least 2.36; }

# Whether the user has named a compiler or libraries, or has built the program with those of the system.
has_own_toolchain() { [ -n "${CXX:-}${CMAKE_PREFIX_PATH:-}" ] || [ -x build/release/strata ]; }

# package_source GROUP...: apt, conda, or system for what is there. A checkout that has used conda-forge keeps to it.
package_source() {
  local group replaceable=()
  for group in "$@"; do [[ " ${conda_groups[*]} " != *" $group "* ]] || replaceable+=("$group"); done
  if [ -n "${DEV_PACKAGES:-}" ]; then
    echo "$DEV_PACKAGES"
  elif [ -s build/release/toolchain.txt ] || [ -f "$conda_prefix/stamp" ]; then
    echo conda
  elif apt_fits; then
    if ! conda_installer >/dev/null || [ -z "$(missing_packages "${replaceable[@]}")" ] || may_install; then
      echo apt
    else
      echo conda
    fi
  elif conda_installer >/dev/null && ! has_own_toolchain; then
    echo conda
  else
    echo system
  fi
}

# ensure_packages GROUP...: installs what is missing of the groups; silent when nothing is.
ensure_packages() {
  local group
  case $(package_source "$@") in
    apt) ensure_debian_packages "$@" ;;
    conda)
      for group in "$@"; do
        [[ " ${conda_groups[*]} " != *" $group "* ]] || continue
        if [[ $group =~ ^(bench.*|ceph|maven|profile)$ ]]; then
          local -n others="packages_$group"
          echo "Going on without installing Debian's ${others[*]}" >&2
          continue
        fi
        echo "This takes Debian's packages ($group, in tools/packages.sh), and the checkout uses conda-forge's." >&2
        echo "On Debian 12 with sudo, set DEV_PACKAGES=apt." >&2
        return 1
      done
      ensure_conda
      ;;
    system) has_build_tools "$@" ;;
    *)
      echo "DEV_PACKAGES is apt, conda or system, not '$DEV_PACKAGES'" >&2
      return 1
      ;;
  esac
}

# has_build_tools GROUP...: if the groups need them. CMake names the missing libraries.
has_build_tools() {
  local tool missing=()
  [[ " $* " == *" build "* ]] || return 0
  for tool in "${CXX:-c++}" cmake ninja pkg-config; do
    command -v "${tool%% *}" >/dev/null || missing+=("$tool")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  echo "Strata cannot be built here yet: this system lacks ${missing[*]}." >&2
  explain_other_sources >&2
  return 1
}

explain_other_sources() {
  explain_conda
  echo "To use your system's packages, install those that docs/internals/building.md lists."
}

ensure_debian_packages() {
  local missing=()
  mapfile -t missing < <(missing_packages "$@")
  [ ${#missing[@]} -eq 0 ] && return 0
  if ! may_install; then
    echo "These packages are missing, and installing them takes root. As root:" >&2
    echo "apt-get install -y --no-install-recommends ${missing[*]}" >&2
    echo "Or: $(explain_conda)" >&2
    return 1
  fi
  echo "Installing ${#missing[@]} Debian packages: ${missing[*]}"
  local log
  log=$(mktemp)
  if ! install_packages $absent_packages "${missing[@]}" >"$log" 2>&1; then
    tail -n 20 "$log" >&2
    echo "Could not install the packages; the whole output is in $log" >&2
    return 1
  fi
  grep '^This system has no package' "$log" >&2 || true
  rm -f "$log"
}

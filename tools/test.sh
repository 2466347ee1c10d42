#!/usr/bin/env bash
# ./dev test: installs, builds and runs the tests. The last line is a plain summary.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
source tools/build.sh
source tools/clients.sh

# After ./dev env, these lead to the user's own server.
unset STRATA_DATA STRATA_CONTROL_URL STRATA_NBD_URL STORAGE_EMULATOR_HOST AZURE_STORAGE_CONNECTION_STRING \
  GOOGLE_CLOUD_PROJECT "${!AWS_@}" "${!CLOUDSDK_API_@}" "${!CLOUDSDK_AUTH_@}" CLOUDSDK_CORE_PROJECT
# The tools set these themselves. Inherited, they would shorten a run without a word.
unset STRATA_TEST_QUICK STRATA_TEST_SLICE

fix_seeds() {
  # RapidCheck draws a seed unless it is given one. Of two, the later counts.
  if [ -n "${STRATA_TEST_SEED:-}" ] || [ -z "${STRATA_TEST_NEW_SEEDS:-}" ]; then
    export RC_PARAMS="seed=${STRATA_TEST_SEED:-1} ${RC_PARAMS:-}"
  fi
}

if [[ ${1:--} != -* && $1 != help ]]; then
  fix_seeds
  exec tools/test_folder.sh "$@"
fi

if [[ " $* " == *" --with "* && " $* " =~ \ (--full|--all)\  ]]; then
  echo "${BASH_REMATCH[1]} runs all long tests, and --with only some: leave one of them out" >&2
  exit 2
fi

preset='test'
filter=()
fuzz_seconds=0
kills=0
scarce=0
power_cuts=0
soak=()
released=()
lakes=()
all=0
without_long=(--batch 30 --leave-out tests/long_tests.toml)
quick=("${without_long[@]}")
groups=()
packages=0
released_pools=0
newest_sdks=0
sweeps=0
# Long tests run when they are asked for: those with a Ceph cluster, and those in machines of their own.
long=(-LE 'ceph_long|guest')
while [ $# -gt 0 ]; do
  # Whoever asks for a build or a part of the tests gets all of it.
  [[ $1 =~ ^--(new-seeds|fuzz-seconds)$ ]] || quick=()
  case "$1" in
    --full) ;;
    --with) groups+=(--with "${2:?--with needs a group}"); shift ;;
    --asan) preset=asan ;;
    --tsan) preset=tsan ;;
    --label) filter+=(-L "$2"); shift ;;
    --only) filter+=(-R "$2"); shift ;;
    --fuzz-seconds) fuzz_seconds=$2; shift ;;
    --kill)
      kills=1000
      if [[ "${2:-}" =~ ^[0-9]+$ ]]; then
        kills=$2
        shift
      fi
      ;;
    --scarce)
      scarce=600
      if [[ "${2:-}" =~ ^[0-9]+$ ]]; then
        scarce=$2
        shift
      fi
      ;;
    --soak)
      soak=(3600)
      if [[ "${2:-}" =~ ^[0-9]+$ ]]; then
        soak=("$2")
        shift
      fi
      while [ $# -gt 1 ]; do
        shift
        case "$1" in
          --asan | --tsan) preset=${1#--} ;;
          *) soak+=("$1") ;;
        esac
      done
      ;;
    --released)
      released=(tests/released/run.py "${@:2}")
      break
      ;;
    --lakes)
      lakes=(tools/test_lakes.sh "${@:2}")
      break
      ;;
    --power-cuts)
      power_cuts=200
      if [[ "${2:-}" =~ ^[0-9]+$ ]]; then
        power_cuts=$2
        shift
      fi
      ;;
    --new-seeds) export STRATA_TEST_NEW_SEEDS=1 ;;
    --all) all=1; long=(); export STRATA_TEST_NEW_SEEDS=1 ;;
    --ceph) long=(-L ceph); fuzz_seconds=0 ;;
    --released-pools) released_pools=1 ;;
    --newest-sdks) newest_sdks=1 ;;
    --sweeps) sweeps=1 ;;
    --guests) long=(-L guest) ;;
    --packages) packages=1 ;;
    --sanitizers) exec tools/test_sanitizers.sh "${@:2}" ;;
    --readme) exec python3 tests/readme/type_readme.py "${@:2}" ;;
    --toolchains) exec tools/test_toolchains.sh "${@:2}" ;;
    *)
      cat >&2 <<'TEXT'
usage: ./dev test [--asan | --tsan] [--full | --all] [--new-seeds] [--label LABEL] [--only REGEX] [--fuzz-seconds N]
       ./dev test [--asan | --tsan] --with GROUP[,GROUP...]
       ./dev test FOLDER [--full | --only REGEX]
       ./dev test [--asan | --tsan] --soak [SECONDS] [ARGUMENTS]
       ./dev test [--asan | --tsan] --kill [N]
       ./dev test [--asan | --tsan] --scarce [SECONDS]
       ./dev test [--asan | --tsan] --power-cuts [STATES]
       ./dev test [--asan | --tsan] --sweeps [--new-seeds] [--label LABEL] [--only REGEX]
       ./dev test [--asan | --tsan] --ceph
       ./dev test [--asan | --tsan] --released-pools
       ./dev test [--asan | --tsan] --guests
       ./dev test [--asan | --tsan] --lakes [WORD...]
       ./dev test --newest-sdks
       ./dev test [--asan | --tsan] --released [--without-repeats] [COMMIT [FILE...]]
       ./dev test --sanitizers [asan] [tsan] [FOLDER...]
       ./dev test --packages
       ./dev test --readme [--ccache] [--keep] [--without COMMAND]
       ./dev test --toolchains [debian13] [conda]
  a plain run leaves out the tests of tests/long_tests.toml; --full runs them too, and --with only some groups of them
  FOLDER, such as tests/unit/s3 or just s3, builds only what its C++ tests need, and an edited file by itself
  labels: unit, model, crash, fault, house, client, fuzz, soak, released; --only takes ctest's regular expressions on names
  --new-seeds draws new seeds for the random tests, as --all does; a plain run always has the same
  --all installs every client (SDKs, Terraform, gcloud and others), names those that cannot be had, and also
  runs the large tests and those of --full, --ceph and --guests
  --soak runs the whole system with seeded work and faults (an hour without a number); further arguments go
  to tests/soak
  --fuzz-seconds N also runs every fuzz target with libFuzzer and sanitizers, N seconds each
  --kill kills the server N times (1,000 without it) under load and checks what is left; about a second
  each, and it fails when it takes 6 seconds each
  --scarce fills and frees the server's disk, limits its memory, kills and restarts it at random for that
  long (ten minutes without a number), and checks that nothing is lost; as root, for it mounts a small disk
  --power-cuts runs PostgreSQL and SQLite under strata crash-test, on ext4, XFS and btrfs: safe settings must pass 200
  crash states (or STATES), unsafe ones must fail within 20; as root, about ten minutes
  --sweeps runs the tests of faults, damage and power cuts at all places, where other runs take a sample; about two
  hours on two cores
  --ceph starts Ceph clusters on loopback, several servers on each, and kills both; and runs the client tests
  against two servers behind haproxy; about half an hour
  --released-pools builds each released commit that ran on Ceph, has it fill a pool, and uses that pool with today's
  program; about 25 minutes the first time
  --lakes runs pyarrow, DuckDB, Spark and other data lake libraries on each cloud's API, or only the cells whose names,
  such as duckdb_gcs, contain a WORD; about ten minutes
  --newest-sdks compares the tables of parameters with the newest SDKs on PyPI, instead of the pinned ones
  --guests starts virtual machines that use volumes over ublk, vhost-user and the kernel's NBD client; about
  ten minutes
  --released runs the client tests of each released commit, unedited, against today's program; it needs the
  history in git. A plain run has a quick part of them
  --sanitizers runs the C++ tests and a short soak under ASan with UBSan and under TSan, as CI does; it builds
  with clang and leaves out the tests of tests/slow_with_sanitizers.toml. --asan and --tsan run all tests, by GCC
  --packages builds every artefact of deploy/ and uses it (tests/packages); as root, about an hour
  --readme types the README in a fresh Debian 12 chroot, as a user with sudo; as root, about half an hour
  --toolchains builds with Debian 13 in a chroot and runs the unit tests; and in a chroot without apt, sudo or a
  compiler, it serves, tests and compares with conda-forge's packages (needs micromamba); as root, about an hour
TEXT
      exit 2
      ;;
  esac
  shift
done
if [ ${#quick[@]} -gt 0 ] && [ -z "${CI:-}" ]; then export STRATA_TEST_QUICK=1; fi
[ ${#groups[@]} -eq 0 ] || quick=("${without_long[@]}" "${groups[@]}")

# The clients from PyPI, in a folder of their own, made again whenever the pins, the Python or its packages have changed.
venv_stamp() { python_stamp "$1"; "$2/bin/python3" -I -m pip freeze 2>/dev/null || true; }
ensure_venv() {
  local venv=$PWD/build/venv pins=tests/clients/requirements.txt extra
  if [ "$(venv_stamp $pins "$venv")" != "$(cat "$venv/stamp" 2>/dev/null)" ]; then
    echo "Installing the clients of $pins into build/venv"
    "$python" -m venv --clear "$venv"
    "$venv/bin/pip" install --quiet --disable-pip-version-check --no-deps --requirement $pins
    venv_stamp $pins "$venv" >"$venv/stamp"
  fi
  for extra in aiobotocore moto; do
    pins=tests/clients/requirements-$extra.txt
    [ "$(python_stamp $pins)" != "$(cat build/$extra/pins.txt 2>/dev/null)" ] || continue
    echo "Installing the clients of $pins into build/$extra"
    rm -rf build/$extra
    "$venv/bin/pip" install --quiet --disable-pip-version-check --no-deps --target build/$extra --requirement $pins
    python_stamp $pins >build/$extra/pins.txt
  done
}

# build_and_install TARGET...: pip often waits for the network, so it runs beside the build.
build_and_install() {
  { locked venv ensure_venv; ensure_clients; } &
  local installing=$!
  trap wait EXIT  # after a failed build
  export STRATA_CLIENT_PYTHON=$PWD/build/venv/bin/python3
  build_preset "$preset" "$@"
  wait $installing
  trap - EXIT
  PATH=$PWD/build/venv/bin:$PATH
}

# CTest writes its lists of tests when it first reads them. Two runs must not do that at once.
discover_tests() { locked "${folder##*/}" ctest --test-dir "$folder" --show-only --quiet; }

runs_comparisons() {
  [ ${#quick[@]} -eq 0 ] || [[ " ${groups[*]} " =~ [\ ,]compare[\ ,] ]] || return 1
  grep -qE ' client[.](compare|compare_jobs|compare_own_fio|console_compare)$' \
    <(ctest --test-dir "$folder" --show-only "${long[@]}" "${filter[@]}")
}

# step NAME COMMAND...: something outside ctest that counts as one test.
steps=()
step() {
  local status=0
  "${@:2}" || status=$?
  steps+=(--step "$1" "$status")
}

locked program ensure_packages build test page ceph
if [ "$packages" -gt 0 ]; then
  locked venv ensure_venv
  PATH=$PWD/build/venv/bin:$PATH exec tools/test_packages.sh
fi

folder=$(build_folder "$preset")
export STRATA_BINARY=$PWD/$folder/strata
# A suppression cannot match a stack that is forgotten.
export TSAN_OPTIONS="suppressions=$PWD/tests/support/tsan.supp history_size=7"
if [ "$kills" -gt 0 ]; then
  build_preset "$preset" strata
  exec python3 tests/clients/kill_load.py "$kills"
fi
if [ "$scarce" -gt 0 ]; then
  build_preset "$preset" strata
  exec python3 tests/clients/scarce_load.py "$scarce"
fi
if [ "$power_cuts" -gt 0 ]; then
  build_preset "$preset" strata
  exec python3 tests/clients/crash_databases.py "$power_cuts"
fi
if [ ${#lakes[@]} -gt 0 ]; then
  build_preset "$preset" strata
  exec "${lakes[@]}"
fi
if [ "$sweeps" -gt 0 ]; then
  targets=$("$python" tools/sweeps.py --targets)
  # shellcheck disable=SC2086  # one word for each target
  build_preset "$preset" $targets
  discover_tests
  exec "$python" tools/sweeps.py "$folder" "${filter[@]}"
fi
if [ ${#soak[@]} -gt 0 ]; then
  build_and_install strata
  exec build/venv/bin/python3 -m tests.soak "${soak[@]}"
fi
if [ "$newest_sdks" -gt 0 ]; then
  build_and_install strata
  exec tools/test_newest_sdks.sh
fi
if [ "$released_pools" -gt 0 ]; then
  build_and_install strata
  PYTHONPATH=tests/clients exec build/venv/bin/python3 tests/ceph/released_pools.py
fi
if [ ${#released[@]} -gt 0 ]; then
  build_and_install strata key_load nbd_load
  tools/build_fio.sh
  PATH=$PWD/build/sdk/bin:$PATH:/usr/sbin:/sbin exec build/venv/bin/python3 "${released[@]}"
fi

build_and_install all
discover_tests
if [ "$all" -gt 0 ]; then
  step build_sdk_clients tools/build_sdk_clients.sh
  export STRATA_TEST_LARGE=1
fi
# Beside other tests, this build would use up the time of the test that asks for it.
if runs_comparisons; then step build_fio tools/build_fio.sh; fi
if [ "$fuzz_seconds" -gt 0 ] && [ "$preset" = test ]; then
  step libfuzzer tools/fuzz.sh "$fuzz_seconds"
fi
fix_seeds
export PATH=$PWD/build/sdk/bin:$PATH:/usr/sbin:/sbin
exec "$python" tools/report.py "${steps[@]}" "${quick[@]}" "$folder" "${long[@]}" "${filter[@]}"

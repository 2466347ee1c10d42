# Building a CMake preset. Sourced by ./dev and the tools.

# show_progress NAME: reads ninja's lines. On a terminal it keeps one line up to date, elsewhere it prints one every 30 s.
# A build that ends within two seconds says nothing.
show_progress() {
  local name=$1 began=$SECONDS shown=0 line finished total spent left text
  while IFS= read -r line; do
    [[ $line =~ ^\[([0-9]+)/([0-9]+)\] ]] || continue
    finished=${BASH_REMATCH[1]} total=${BASH_REMATCH[2]} spent=$((SECONDS - began))
    [ "$spent" -ge 2 ] && [ "$finished" -gt 0 ] || continue
    text="Building $name: step $finished of $total"
    if [ "$spent" -ge 20 ] && [ "$finished" -lt "$total" ]; then
      left=$((spent * (total - finished) / finished))
      text+=", about $((left / 60 + 1)) min left"
    fi
    if [ -t 1 ]; then
      printf '\r%s\e[K' "$text"
      shown=$SECONDS
    elif [ "$shown" -eq 0 ] || [ $((SECONDS - shown)) -ge 30 ]; then
      echo "$text"
      shown=$SECONDS
    fi
  done
  [ "$shown" -eq 0 ] || [ ! -t 1 ] || printf '\r\e[K'
}

# As many compilers as there are cores, and as fit into the free memory at 1.75 GiB each.
build_jobs() {
  local cores fit
  cores=$(nproc)
  fit=$(($(sed -n 's/^MemAvailable: *\([0-9]*\) kB/\1/p' /proc/meminfo) / 1835008))
  [ "$fit" -gt 0 ] || fit=1
  echo "${CMAKE_BUILD_PARALLEL_LEVEL:-$((fit < cores ? fit : cores))}"
}

# build_folder PRESET: the tests are built beside the program that users run, of the same objects.
build_folder() {
  if [ "$1" = test ]; then echo build/release; else echo "build/$1"; fi
}

# The system's own compiler, even if a newer one comes first on the PATH. CXX names another.
system_compiler() {
  if [ -z "${CXX:-}" ] && [ -x /usr/bin/g++ ]; then echo /usr/bin/g++; else echo "${CXX:-c++}"; fi
}

# is_configured PRESET: whether its folder is ready to build. Also false if CMake fails to refresh it, for example because
# it was configured with the tests and GoogleTest has been removed since.
is_configured() {
  local folder
  folder=$(build_folder "$1")
  [ -f "$folder/build.ninja" ] || return 1
  [ "$1" != test ] || grep -qx 'STRATA_TESTS:BOOL=ON' "$folder/CMakeCache.txt" || return 1
  ninja -C "$folder" build.ninja >"$folder/build.log" 2>&1
}

# locked NAME COMMAND...: a second terminal, or another part of the release check, waits for the first.
locked() {
  local lock status
  mkdir -p build
  exec {lock}>>"build/$1.lock"
  if ! flock --nonblock "$lock"; then
    echo "Waiting for the build or installation in another terminal"
    flock "$lock"
  fi
  "${@:2}"
  status=$?
  flock --unlock "$lock"  # a daemon that the command has started may keep the descriptor
  exec {lock}>&-
  return $status
}

# build_preset PRESET TARGET...: configures once, then builds what changed; prints only what matters.
build_preset() {
  locked "$(basename "$(build_folder "$1")")" configure_and_build "$@"
}

configure_and_build() {
  local preset=$1
  shift
  local folder log made_with='' environment=()
  folder=$(build_folder "$preset")
  # Objects of another compiler, or for other versions of the libraries, are of no use.
  [ -z "$toolchain" ] || made_with=$(<"$conda_prefix/stamp")
  if [ -f "$folder/CMakeCache.txt" ] && [ "$made_with" != "$(cat "$folder/toolchain.txt" 2>/dev/null)" ]; then
    echo "$folder was built with other packages, so it is built anew"
    rm -rf "$folder"
  fi
  mkdir -p "$folder"
  printf %s "$made_with" >"$folder/toolchain.txt"
  log=$folder/build.log
  if [ "$preset" = test ] && [ ! -L build/test ]; then  # scripts may name the program as build/test/strata
    rm -rf build/test
    ln -s release build/test
  fi
  if ! is_configured "$preset"; then
    echo "Configuring $folder"
    # Packages must run with the system's C++ library, which a newer compiler's programs cannot use.
    [ "$preset" != package ] || environment=("CXX=$(system_compiler)")
    if ! env "${environment[@]}" cmake --preset "$preset" ${toolchain:+--toolchain "$toolchain"} >"$log" 2>&1; then
      tail -n 30 "$log" >&2
      [ -n "$toolchain" ] || explain_other_sources >&2
      return 1
    fi
    sed -n "s/^-- \(The web console's page is left out\)/\1/p" "$log" >&2
  fi
  if ! (
    set -o pipefail
    NINJA_STATUS='[%f/%t] ' ninja -C "$folder" -j "$(build_jobs)" "$@" 2>&1 | tee "$log" | show_progress "$folder"
  ); then
    grep -E -A 12 'FAILED|error' "$log" | head -n 80 >&2
    echo "The build failed; the whole output is in $log" >&2
    return 1
  fi
}

# test_programs PRESET FOLDER...: the names of the programs that hold these folders' C++ tests, with commas between.
test_programs() {
  awk -v folders=" ${*:2} " 'index(folders, " " $1 " ") { print $2 }' "$(build_folder "$1")/test_programs.txt" |
    sort -u | paste -sd ,
}

# ensure_program [GROUP...]: installs what the release program needs and these groups of packages, and builds it.
ensure_program() {
  locked program ensure_packages build "$@"
  build_preset release strata ${toolchain:+nbd_load}  # conda-forge's fio has no nbd engine
}

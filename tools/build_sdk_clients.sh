#!/usr/bin/env bash
# build_sdk_clients.sh [NAME ...]: installs the clients that Debian lacks, or those named, at pinned versions into
# build/sdk/NAME. Programs are linked into build/sdk/bin. A client is installed again when its pin or sources change.
# One that cannot be downloaded is named, and its tests skip. One that does not build is an error.
# shellcheck disable=SC2317  # fetch_* and build_* are called by name
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
out=$PWD/build/sdk
jobs=${STRATA_SDK_JOBS:-2}

# "TOOL [PACKAGE]". Without a package the client is our program in tests/clients/sdk/NAME, pinned by the files there;
# example-NAME is in deploy/examples/NAME.
declare -A clients=(
  [js]=npm [google-js]=npm [azure-js]=npm
  [go]=go [google-go]=go [azure-go]=go [minio-go]=go
  [java]=mvn [google-java]=mvn [azure-java]=mvn
  [rust]=cargo
  [example-go]=go [example-java]=mvn [example-node]=npm
  [coldsnap]="cargo coldsnap@0.12.0"
  [csi-sanity]="go github.com/kubernetes-csi/csi-test/v5/cmd/csi-sanity@v5.7.0"
  [gcsfuse]="go github.com/googlecloudplatform/gcsfuse/v3@v3.13.0"
  [gcloud]="micromamba google-cloud-sdk==588.0.0"
  [terraform]="micromamba terraform==1.15.5"
  [terraform-provider-aws]="micromamba terraform-provider-aws==6.46.0"
  [terraform-provider-google]="micromamba terraform-provider-google==7.33.0"
)

# Each runs in the client's folder, with the package as its argument.
fetch_npm() { npm ci --no-audit --no-fund --ignore-scripts; }
build_npm() { node --check client.mjs; }
fetch_go() { if [ -n "$1" ]; then go install -n "$1" 2>&1 | tail -n 20; else go list -deps -test . >/dev/null; fi; }
build_go() { if [ -n "$1" ]; then GOBIN=$PWD/bin go install -p "$jobs" "$1"; else go build -p "$jobs" -o client .; fi; }
fetch_mvn() { mvn -q -B dependency:copy-dependencies -DoutputDirectory=target/jars; }
build_mvn() { mvn -q -B package; }
fetch_cargo() { if [ -n "$1" ]; then cargo info "$1"; else cargo fetch --locked; fi; }
build_cargo() {
  if [ -n "$1" ]; then
    CARGO_PROFILE_DEV_DEBUG=false cargo install --locked --debug --jobs "$jobs" --root . "$1"
  else
    cargo build --locked --jobs "$jobs"
  fi
}
fetch_micromamba() { micromamba create --yes --quiet --prefix "$PWD/conda" --override-channels -c conda-forge "$1"; }
build_micromamba() { ln -s conda/bin bin; }
# An example's tests are built, and none is run. Maven fetches its test runner only when it starts that.
build_example_go() { go test -p "$jobs" -run '^$'; }
build_example_mvn() { mvn -q -B test -Dgroups=no-such-tag; }
build_example_npm() { node --check claim.test.mjs; }

# is_at_least VERSION WANTED
is_at_least() { printf '%s\n' "$2" "$1" | sort --version-sort --check=quiet; }

# mvn_fits POM: whether Maven and its Java are as new as the project requires.
mvn_fits() {
  local about java maven
  about=$(mvn -B --version)
  java=$(sed -n 's/.*<maven.compiler.release>\([0-9]*\)<.*/\1/p' "$1")
  maven=$(sed -n '/<requireMavenVersion>/,/<\/requireMavenVersion>/s/.*<version>\([0-9.]*\)<.*/\1/p' "$1")
  is_at_least "$(sed -n 's/^Java version: \([0-9]*\).*/\1/p' <<<"$about")" "$java" &&
    is_at_least "$(sed -n 's/.*Apache Maven \([0-9][0-9.]*\).*/\1/p' <<<"$about")" "$maven"
}

# install_client NAME: fails if the client was downloaded and does not build.
install_client() {
  local name=$1 folder=$out/$1 log=$out/$1.log tool package pin
  read -r tool package <<<"${clients[$name]}"
  local sources=tests/clients/sdk/$name build=build_$tool
  if [[ $name == example-* ]]; then
    sources=deploy/examples/${name#example-} build=build_example_$tool
  fi
  pin=${package:-$(cd "$sources" && find . -type f -exec sha256sum {} + | LC_ALL=C sort | sha256sum)}
  [ "$(cat "$folder/ready" 2>/dev/null)" != "$pin" ] || return 0
  rm -rf "$folder" "${out:?}/bin/$name"
  if ! command -v "$tool" >/dev/null; then
    echo "not available: $name: it needs $tool, which is not installed"
    return 0
  fi
  if [ "$tool" = mvn ] && ! mvn -B --version >"$log" 2>&1; then
    echo "not available: $name: mvn does not start; see $log"
    return 0
  fi
  if [ "$tool" = mvn ] && ! mvn_fits "$sources/pom.xml"; then
    echo "not available: $name: it needs a newer Maven or Java; see $sources/pom.xml"
    return 0
  fi
  echo "Installing the client $name"
  mkdir -p "$folder"
  [ -n "$package" ] || cp -r "$sources/." "$folder"
  if ! (cd "$folder" && "fetch_$tool" "$package") >"$log" 2>&1; then
    echo "not available: $name: $tool could not download it; see $log"
    return 0
  fi
  if ! (cd "$folder" && "$build" "$package") >>"$log" 2>&1; then
    tail -n 20 "$log" >&2
    echo "The client $name does not build; the whole output is in $log" >&2
    return 1
  fi
  [ ! -x "$folder/bin/$name" ] || ln -s "../$name/bin/$name" "$out/bin/$name"
  echo "$pin" >"$folder/ready"
}

mapfile -t names < <(printf '%s\n' "${!clients[@]}" | sort)
[ $# -gt 0 ] || set -- "${names[@]}"
mkdir -p "$out/bin"
failed=0
for name in "$@"; do
  if [ -z "${clients[$name]:-}" ]; then
    echo "There is no client '$name'. There are: ${names[*]}" >&2
    exit 2
  fi
  install_client "$name" || failed=1
done
exit $failed

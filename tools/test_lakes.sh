#!/usr/bin/env bash
# ./dev test --lakes [WORD ...]: installs the libraries of tests/lakes into build/lakes, and runs the matrix.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
source tools/build.sh
source tools/clients.sh
venv=$PWD/build/lakes

# Each installed list is kept, to notice when its pins change.
ensure_libraries() {
  if [ "$(python_stamp tests/lakes/requirements.txt)" != "$(cat "$venv/stamp" 2>/dev/null)" ]; then
    echo "Installing the libraries of tests/lakes/requirements.txt into build/lakes"
    "$python" -m venv --clear "$venv"
    "$venv/bin/pip" install --quiet --disable-pip-version-check --no-compile --no-deps \
      --requirement tests/lakes/requirements.txt
    python_stamp tests/lakes/requirements.txt >"$venv/stamp"
  fi
  if ! cmp -s tests/lakes/pom.xml "$venv/pom.xml"; then
    echo "Installing the connectors of tests/lakes/pom.xml into build/lakes/jars"
    rm -rf "$venv/jars" "$venv/pom.xml"
    mvn -q -B -f tests/lakes/pom.xml -Djars="$venv/jars" dependency:copy-dependencies dependency:copy
    cp tests/lakes/pom.xml "$venv"
  fi
}

command -v mvn >/dev/null || ensure_packages maven
locked lakes ensure_libraries
exec "$venv/bin/python3" tests/lakes/matrix_test.py "$@"

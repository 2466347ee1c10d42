# shellcheck shell=bash
# The clients that the README and the guides use. Sourced by the tools, after packages.sh.

# python_stamp PINS: what an installation of these pins depends on.
python_stamp() {
  "${python:?}" -c 'import sys; print(sys.version)'
  cat "$1"
}

# ensure_clients: Debian's clients, and build/clients: a Python environment with the aws CLI, boto3 and pytest in the
# versions of the tests, and with the checkout's package strata_storage. A second terminal waits for the first.
ensure_clients() {
  local lock
  mkdir -p build
  exec {lock}>>build/clients.lock
  if ! flock --nonblock "$lock"; then
    echo "Waiting for the clients that another terminal installs"
    flock "$lock"
  fi
  install_missing_clients
  exec {lock}>&-
}

install_missing_clients() {
  local venv=$PWD/build/clients pins=tests/clients/requirements.txt stamp site
  ensure_packages clients
  # An environment does not survive a move of the checkout.
  stamp=$(readlink -m "$venv"; python_stamp $pins)
  [ "$stamp" != "$(cat "$venv/stamp" 2>/dev/null)" ] || return 0
  echo "Installing the aws CLI, boto3 and pytest into build/clients"
  "$python" -m venv --clear --system-site-packages "$venv"  # Debian's or conda-forge's may have matplotlib
  "$venv/bin/pip" install --quiet --disable-pip-version-check --constraint $pins awscli boto3 pytest
  site=$("$venv/bin/python3" -I -c 'import sysconfig; print(sysconfig.get_path("purelib"))')
  "$venv/bin/python3" -B deploy/python/strata_wheel.py "$site"
  echo "$stamp" >"$venv/stamp"
}

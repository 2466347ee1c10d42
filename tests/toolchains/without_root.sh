#!/usr/bin/env bash
# What a new user does on a system with micromamba and without apt, sudo, Python or a compiler.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
if [ "$(id -u)" = 0 ] || type -P apt-get || type -P sudo || type -P c++ || type -P python3; then
  echo "This trial is for an ordinary user on a system without apt, sudo, Python or a compiler" >&2
  exit 1
fi

first_steps() (
  export STRATA_DATA=$PWD/build/first-steps
  log=build/first-steps.log
  rm -rf "$STRATA_DATA"
  mkdir -p build
  : >$log
  ./dev serve --s3 127.0.0.1:0 --admin 127.0.0.1:0 --nbd off --gcs off --azure off --gce off >>$log 2>&1 &
  server=$!
  trap 'kill $server; wait $server; rm -rf "$STRATA_DATA"' EXIT
  timeout 3600 sed -u /server.ready/q <(tail -n +1 -f --pid=$server $log)
  grep -q server.ready $log
  eval "$(./dev env)"
  aws s3 mb s3://demo
  echo hello | aws s3 cp - s3://demo/hello.txt
  [ "$(aws s3 cp s3://demo/hello.txt -)" = hello ]
  admin=$(strata status --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["listeners"]["admin"])')
  script=$(curl -sSfL --compressed "http://$admin/" | grep -o '/console/console\.[A-Z0-9]*\.js')
  [[ $(curl -sSf --compressed "http://$admin$script") == *createRoot* ]]
)

first_steps
./dev test
./dev compare --quick --out "$(mktemp -d)"

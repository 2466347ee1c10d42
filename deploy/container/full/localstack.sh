#!/bin/sh
# Starts Strata as LocalStack's image starts LocalStack, and has the commands that health checks use.
set -eu

start() {
  # LocalStack takes any keys: those in its environment are for its clients.
  unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY STRATA_S3
  export GATEWAY_LISTEN="${GATEWAY_LISTEN:-:${EDGE_PORT:-4566}}"
  case "${LOCALSTACK_PERSISTENCE:-${PERSISTENCE:-}}" in
    1 | true | True) set -- --data /var/lib/localstack/strata ;;
    *)
      export STRATA_TESTING="${STRATA_TESTING:-on}"
      set -- --temporary
      ;;
  esac
  exec strata serve --like localstack "$@" 2>&1
}

case "${1:-start}" in
  start) start ;;
  wait) exec strata health --wait ;;
  status) strata health >/dev/null && exec curl --silent --show-error --fail "$(localstack endpoint)/_localstack/health" ;;
  endpoint)
    port=$(strata status --json | sed -n 's/^ *"s3": ".*:\([0-9]*\)",*$/\1/p')
    echo "http://127.0.0.1:${port:?no server runs in this container}"
    ;;
  *)
    echo "localstack: this image has start, wait, status and endpoint" >&2
    exit 2
    ;;
esac

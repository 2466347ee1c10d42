#!/bin/sh
# Runs the command of a service that was written for the image of Strata, MinIO, LocalStack, Azurite or fake-gcs-server.

# LocalStack's and Azurite's images need no command, so their services are recognized by their settings.
# Strata's own settings or data come first.
run_without_command() {
  own=${STRATA_LIKE:-}${STRATA_CONFIG:-}${STRATA_INIT:-}${STRATA_BUCKETS:-}${STRATA_STORE:-}${STRATA_DRIVE:-}${STRATA_VOLUMES:-}
  keys=${STRATA_ROOT_USER:-}${STRATA_ROOT_USER_FILE:-}${MINIO_ROOT_USER:-}${MINIO_ROOT_USER_FILE:-}${MINIO_ACCESS_KEY:-}
  keys=$keys${MINIO_ACCESS_KEY_FILE:-}${MINIO_CONFIG_ENV_FILE:-}${AWS_SECRET_ACCESS_KEY_FILE:-}
  # Any secret but LocalStack's placeholders is the owner's, and must keep protecting the server.
  case "${AWS_SECRET_ACCESS_KEY:-}" in
    "" | test | testcontainers-localstack) ;;
    *) keys=yes ;;
  esac
  data=${STRATA_DATA:-/data}
  if [ -z "$own$keys" ] && [ ! -d "$data/drive1" ]; then
    [ -z "${AZURITE_ACCOUNTS:-}" ] || exec strata azurite --location "$data"
    if has_localstack_settings; then exec localstack; fi
  fi
  exec strata serve
}

has_localstack_settings() {
  [ -n "${SERVICES:-}${LOCALSTACK_SERVICES:-}${LOCALSTACK_HOST:-}${HOSTNAME_EXTERNAL:-}${GATEWAY_LISTEN:-}" ] ||
    [ "${AWS_ACCESS_KEY_ID:-}" = testcontainers-localstack ] ||
    [ -d /etc/localstack ] || [ -d /var/lib/localstack ] || [ -d /docker-entrypoint-initaws.d ]
}

case "${1:-}" in
  # Testcontainers for Java calls LocalStack's entry point by its path, without arguments.
  "") exec localstack ;;
  auto) run_without_command ;;
  -h | --help | --version) exec strata "$@" ;;
  # fake-gcs-server's image takes flags alone, and its first objects from /data.
  -*) exec strata fake-gcs-server -data /data -filesystem-root /storage "$@" ;;
  strata | localstack | awslocal | aws | sh | bash | mc | curl | /*) exec "$@" ;;
  *) exec strata "$@" ;;
esac

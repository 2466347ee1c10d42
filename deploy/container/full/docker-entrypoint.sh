#!/bin/sh
# Runs the command of a service that was written for the image of Strata, MinIO, LocalStack, Azurite or fake-gcs-server.

case "${1:-}" in
  # Testcontainers for Java calls LocalStack's entry point by its path, without arguments.
  "") exec localstack ;;
  -h | --help | --version) exec strata "$@" ;;
  # fake-gcs-server's image takes flags alone, and its first objects from /data.
  -*) exec strata fake-gcs-server -data /data -filesystem-root /storage "$@" ;;
  strata | localstack | awslocal | aws | sh | bash | mc | curl | /*) exec "$@" ;;
  *) exec strata "$@" ;;
esac

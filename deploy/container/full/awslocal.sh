#!/bin/sh
# The AWS CLI, for AWS_ENDPOINT_URL or else the server in this container.
set -eu
endpoint=${AWS_ENDPOINT_URL:-$(localstack endpoint)}
export AWS_ACCESS_KEY_ID="${AWS_ACCESS_KEY_ID:-test}" AWS_SECRET_ACCESS_KEY="${AWS_SECRET_ACCESS_KEY:-test}"
export AWS_DEFAULT_REGION="${AWS_DEFAULT_REGION:-${DEFAULT_REGION:-us-east-1}}" AWS_PAGER=
exec aws --endpoint-url "$endpoint" "$@"

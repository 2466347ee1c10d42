#!/bin/bash
# The commands of MinIO's client with which services check a server and set it up. This is not mc: for objects use
# mc's own image, which works with Strata.
set -euo pipefail
aliases=${MC_CONFIG_DIR:-${TMPDIR:-/tmp}/mc-$UID}

fail() {
  echo "mc: $*" >&2
  exit 1
}

# use ALIAS[/BUCKET]: sets url, user, password and bucket.
use() {
  local name=${1%%/*} variable
  bucket=${1#"$name"} bucket=${bucket#/} bucket=${bucket%%/*}
  variable=MC_HOST_${name//[^A-Za-z0-9_]/_}
  if [[ ${!variable:-} =~ ^(https?://)([^:]*):(.*)@(.*)$ ]]; then
    url=${BASH_REMATCH[1]}${BASH_REMATCH[4]} user=${BASH_REMATCH[2]} password=${BASH_REMATCH[3]}
  elif [ -f "$aliases/$name" ]; then
    { read -r url && read -r user && read -r password; } <"$aliases/$name"
  elif [ "$name" = local ]; then
    url=http://127.0.0.1:9000
    user=${MINIO_ROOT_USER:-${MINIO_ACCESS_KEY:-minioadmin}} password=${MINIO_ROOT_PASSWORD:-${MINIO_SECRET_KEY:-minioadmin}}
  else
    fail "there is no alias '$name'; make it with: mc alias set $name URL USER PASSWORD"
  fi
}

# s3 METHOD TARGET [BODY]: prints the answer; fails if it is an error.
s3() {
  local digest
  digest=$(printf %s "${3:-}" | sha256sum)
  curl --silent --show-error --fail-with-body --max-time 30 "${insecure[@]}" --request "$1" "${url%/}/$2" \
    --aws-sigv4 "aws:amz:${MINIO_REGION:-us-east-1}:s3" --user "$user:$password" \
    --header "x-amz-content-sha256:${digest%% *}" --header content-type:application/json --data-binary "${3:-}"
}

create_policy() {
  local document name=$2
  document=$(<"$3")
  name=${name//+/%2B} name=${name//=/%3D} name=${name//,/%2C} name=${name//@/%40}
  use "$1"
  s3 PUT "minio/admin/v3/add-canned-policy?name=$name" "$document"
}

set_alias() {
  mkdir -p "$aliases"
  (umask 077 && printf '%s\n' "$2" "${3:-}" "${4:-}" >"$aliases/$1")
  use "$1"
  s3 GET "" >/dev/null || fail "$url does not answer, or refuses the keys"
}

make_buckets() {
  local target said
  for target in "$@"; do
    use "$target"
    said=$(s3 PUT "$bucket" 2>&1) || [[ $ignore_existing && $said == *BucketAlreadyOwnedByYou* ]] || fail "$said"
    echo "Bucket created successfully \`$target\`."
  done
}

set_anonymous() {
  local read='"s3:ListBucket","s3:GetObject"' write='"s3:PutObject","s3:DeleteObject","s3:AbortMultipartUpload"' actions
  use "$2"
  [ "${2%/}" = "${2%%/*}/$bucket" ] || fail "this mc opens whole buckets only; for a prefix use mc's own image"
  case "$1" in
    none | private) s3 DELETE "$bucket?policy=" && return ;;
    download) actions=$read ;;
    upload) actions=$write ;;
    public) actions=$read,$write ;;
    *) fail "'$1' is none of none, download, upload, public" ;;
  esac
  s3 PUT "$bucket?policy=" '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*","Action":['"$actions"'],
    "Resource":["arn:aws:s3:::'"$bucket"'","arn:aws:s3:::'"$bucket"'/*"]}]}'
}

# Users are made on the control socket, so only beside the server.
administer() {
  strata health >/dev/null 2>&1 || fail "users are made in the server's own container, or by its STRATA_INIT"
  strata user "$@" >/dev/null
}

words=() insecure=() ignore_existing='' of_user=''
while [ $# -gt 0 ]; do
  case "$1" in
    --insecure) insecure=(--insecure) ;;
    -p | --ignore-existing) ignore_existing=1 ;;
    --user) of_user=${2:-} && shift ;;
    --user=*) of_user=${1#*=} ;;
    --api) shift ;;
    --api=* | -q | --quiet | --no-color) ;;
    -*) fail "this image's mc has no flag $1; mc's own image works with Strata" ;;
    *) words+=("$1") ;;
  esac
  shift
done
set -- "${words[@]}"
case "$*" in
  "ready "*)
    use "$2"
    curl --silent --show-error --fail --retry 20 --retry-delay 1 --retry-all-errors --max-time 5 "${insecure[@]}" \
      --output /dev/null "${url%/}/minio/health/cluster"
    echo "The cluster '$2' is ready"
    ;;
  "alias set "*" "*) set_alias "${@:3}" ;;
  "config host add "*" "*) set_alias "${@:4}" ;;
  "mb "*) make_buckets "${@:2}" ;;
  "anonymous set "*" "* | "policy set "*" "*) set_anonymous "$3" "$4" ;;
  "admin user add "*" "*" "*) administer create "$5" --access-key "$5" --secret-key "$6" ;;
  "admin policy create "*" "*" "*) create_policy "${@:4}" ;;
  "admin policy attach "*" "*) administer attach "$of_user" --policy "$5" ;;
  *) fail "this image's mc has ready, alias set, mb, anonymous set, admin user add, and admin policy create and" \
    "attach; for the rest use strata's own commands, or mc's own image" ;;
esac

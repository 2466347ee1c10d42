#!/usr/bin/env bash
# build.sh [--full | --csi] [FILE]: a container image as an archive, made without an engine: of the server
# (build/packages/strata-image.tar without FILE), of the server with a shell and the comparison
# (strata-full-image.tar), or of the CSI driver for Kubernetes (strata-csi-image.tar). `podman load -i FILE` or
# `docker load -i FILE` takes it.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
source tools/packages.sh
source tools/build.sh
name=strata containerfile=deploy/container/Containerfile
if [ "${1:-}" = --csi ]; then
  shift
  name=strata-csi containerfile=deploy/kubernetes/csi/Containerfile
elif [ "${1:-}" = --full ]; then
  shift
  name=strata-full containerfile=deploy/container/full/Containerfile
fi
case "${1:-}" in -*)
  echo "usage: ./dev image [--full | --csi] [FILE]" >&2
  exit 2
  ;;
esac
target=$(realpath -m "${1:-build/packages/$name-image.tar}")
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
if [ $name = strata-csi ]; then
  ensure_packages csi
  deploy/kubernetes/csi/make_root.sh "$root"
else
  preset=${STRATA_PRESET:-package}
  ensure_packages build packaging
  build_preset "$preset" strata
  if [ $name = strata ]; then
    deploy/container/make_root.sh "build/$preset/strata" "$root"
  else
    ensure_packages full_image
    deploy/container/full/make_root.sh "build/$preset" "$root"
  fi
fi
mkdir -p "$(dirname "$target")"
python3 deploy/container/oci_archive.py "$root" "$containerfile" "$target" --name "localhost/$name:latest" \
  --architecture "$(dpkg --print-architecture)"
echo "$target"

#!/usr/bin/env bash
# ./dev test --newest-sdks: fails if the newest SDKs describe a parameter that the tables of parameters lack.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."

sdks=$PWD/build/newest_sdks
rm -rf "$sdks"
build/venv/bin/pip install --quiet --disable-pip-version-check --no-compile --no-deps --target "$sdks" \
  boto3 botocore s3transfer google-api-python-client azure-core azure-storage-blob azure-storage-file-datalake
build/venv/bin/pip freeze --path "$sdks"
PYTHONPATH=$sdks exec build/venv/bin/python3 -m unittest discover --start-directory tests/clients \
  --pattern 'parameters_*_test.py' -k test_the_table_has

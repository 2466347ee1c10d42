# Runs .ci/run as root on Debian 12.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180  # CONTRIBUTING.md says how long the parts take
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # for the released commits' tests, and for the commit that clang-tidy starts from
          persist-credentials: false
      - name: Free disk space for the builds and the largest tests
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup
      - name: Give root a copy, since git refuses another user's repository
        run: sudo cp -r . /srv/strata
      # --privileged: mounts, namespaces, FUSE and io_uring. /dev: loop devices that appear after the start.
      # /tmp: a disk's filesystem in place of the overlay. --init: reaps the servers that tests kill.
      # The three packages are on an installed Debian, but not in its image.
      - name: Run .ci/run
        run: |
          docker run --rm --privileged --init --volume /dev:/dev --volume /tmp \
            --sysctl net.ipv6.conf.all.disable_ipv6=0 --volume /srv/strata:/srv/strata --workdir /srv/strata debian:12 \
            sh -c 'apt-get update -q && apt-get install -qy --no-install-recommends iproute2 procps xz-utils && .ci/run'
      - name: Collect the logs
        if: failure()
        run: |
          mkdir logs
          cd /srv/strata/build
          find . -maxdepth 2 \( -name '*.log' -o -name report.xml \) -exec cp --parents -t "$GITHUB_WORKSPACE/logs" {} +
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs
          path: logs
          retention-days: 14

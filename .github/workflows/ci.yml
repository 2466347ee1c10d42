# Runs the parts of .ci/run side by side, as root on Debian 12. The nightly run checks everything, with new seeds.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event.pull_request.number || github.run_id }}  # each push checks only its own change
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180  # CONTRIBUTING.md says how long the parts take
    strategy:
      fail-fast: false
      matrix:
        part: [lint, asan, tsan, tests]
    env:
      CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before || 'none' }}
      CI_MINUTES: 120  # enough for all long tests
      NEW_SEEDS: ${{ github.event_name == 'schedule' && '1' || '' }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # for the released commits' tests, and to see what changed
          persist-credentials: false
      # A cache cannot be changed, so each run saves its own and starts from the latest.
      - uses: actions/cache@v4
        with:
          path: ~/ccache
          key: ccache-${{ matrix.part }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ccache-${{ matrix.part }}-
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
            --volume ~/ccache:/ccache --env CCACHE_DIR=/ccache --env CCACHE_MAXSIZE=1G \
            --env CI --env CI_BASE --env CI_MINUTES ${NEW_SEEDS:+--env STRATA_TEST_NEW_SEEDS=1} \
            --sysctl net.ipv6.conf.all.disable_ipv6=0 --volume /srv/strata:/srv/strata --workdir /srv/strata debian:12 \
            sh -c 'apt-get update -q && apt-get install -qy --no-install-recommends iproute2 procps xz-utils &&
              .ci/run ${{ matrix.part }}'
          sudo chown -R "$USER" ~/ccache
      - name: Collect the logs
        if: failure()
        run: |
          mkdir logs
          cd /srv/strata/build
          find . -maxdepth 2 \( -name '*.log' -o -name report.xml \) -exec cp --parents -t "$GITHUB_WORKSPACE/logs" {} +
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-${{ matrix.part }}
          path: logs
          retention-days: 14

# For a tag vVERSION: builds the files of the release on x86-64 and arm64, and publishes them.
name: release

on:
  push:
    tags: ["v*"]

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  build:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: debian:12  # the files bundle this system's libraries
    timeout-minutes: 120
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: |
          version=$(deploy/version.sh)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but CMakeLists.txt has the version $version"
            exit 1
          fi
      - name: Install the security updates that the image lacks
        run: apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get upgrade -qy
      - run: ./dev release build/dist
      - name: Start the archive's program
        run: |
          unpacked=$(mktemp -d)
          tar --zstd -xf build/dist/*.tar.zst --strip-components 1 -C "$unpacked"
          "$unpacked/bin/strata" exec --buckets trial -- "$unpacked/bin/strata" verify trial
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: build/dist
          if-no-files-found: error
          compression-level: 0  # the files are compressed already
          retention-days: 7

  # The only job that may write, so it runs no code of the checkout.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          path: built
      - name: Join the files and their checksums
        run: |
          mkdir files
          find built -type f ! -name SHA256SUMS -exec mv -t files {} +
          sort -k 2 built/*/SHA256SUMS >files/SHA256SUMS
          cd files
          sha256sum --check --strict SHA256SUMS
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          pages=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME
          gh release create "$GITHUB_REF_NAME" files/* --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "Strata ${GITHUB_REF_NAME#v}" \
            --notes "Read the [changelog]($pages/CHANGELOG.md) before you upgrade. [How to install]($pages/deploy/README.md#install-a-release)."

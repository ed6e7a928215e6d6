# On every change: .ci/run, and the builds with sanitizers and g++. Each week: all long tests and a build file by file.
# A tag such as v0.2 also publishes the Debian packages and the tarball as a release.
name: CI

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
  schedule:
    - cron: '17 2 * * 6'

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 90 }}
    strategy:
      fail-fast: false
      matrix: # the long tests take more time than one job gets
        part: ${{ fromJSON(github.event_name == 'schedule' && '[1, 2, 3, 4]' || '["turn", "builds"]') }}
    container:
      image: debian:12
      options: --privileged --init # the tests make namespaces, firewall rules and mounts
    steps:
      # Some tests run as an ordinary user. The setting is the Ubuntu host's; a privileged container may change it.
      - name: Allow user namespaces (kernel.apparmor_restrict_unprivileged_userns=0)
        run: |
          setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
          if [ -e "$setting" ]; then echo 0 >"$setting"; fi
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v6
        with:
          path: ~/.cache/ccache
          key: ccache-${{ matrix.part }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.part }}-
      - if: matrix.part == 'turn'
        run: .ci/run
        env:
          CI_TURN: ${{ github.run_number }}
      - if: matrix.part == 'builds'
        run: bin/test --long -R '^Builds\.'
      - if: github.event_name == 'schedule'
        run: .ci/weekly ${{ matrix.part }} 4
      - if: matrix.part == 'turn' && startsWith(github.ref, 'refs/tags/')
        run: cmake/release.sh build/packages
      - if: matrix.part == 'turn' && startsWith(github.ref, 'refs/tags/')
        uses: actions/upload-artifact@v7
        with:
          name: packages
          path: build/packages

  release:
    if: startsWith(github.ref, 'refs/tags/')
    needs: test
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes ./*.deb ./*.tar.gz
        env:
          GH_TOKEN: ${{ github.token }}

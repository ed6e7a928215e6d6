# On every change: .ci/run, and the builds with sanitizers and clang. Each week, and for a tag: the whole release check
# and a build file by file. A tag such as v0.2 also publishes the Debian packages and the tarball as a release.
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
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: >-
          ${{ fromJSON((github.event_name == 'schedule' || github.ref_type == 'tag')
          && '["ci", "sanitizers", "compilers", "databases", "hosts", "lab", "systems", "docker", "packages", "soak", "includes"]'
          || '["ci", "sanitizers", "compilers"]') }}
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
      - uses: mamba-org/setup-micromamba@v2 # for the toolchain, actionlint, and the databases that Debian lacks
        with:
          init-shell: none
      - run: cmake/toolchain.sh /usr/local
      - if: matrix.part == 'ci'
        run: .ci/run
      - if: matrix.part == 'includes' # unity builds hide a missing #include
        run: bin/test --quick checkers_test Cart && cmake --build build/quick -- -k 0
      - if: matrix.part != 'ci' && matrix.part != 'includes'
        run: bin/test --long ${{ matrix.part }}
      - if: matrix.part == 'ci' && startsWith(github.ref, 'refs/tags/')
        run: cmake/release.sh build/packages
      - if: matrix.part == 'ci' && startsWith(github.ref, 'refs/tags/')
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

# Runs .ci/run. It needs root on Debian 12, and the tests make namespaces and mount file systems.
name: ci
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    env:
      CCACHE_DIR: /var/cache/ccache
      CCACHE_MAXSIZE: 1G
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0  # The linters compare with the commit in .ci/linted.

      # The launcher takes GCC, CMake and Python from conda-forge, since Debian's are too old.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none

      # An entry cannot be replaced, so each commit has its own and starts from the newest one.
      - id: cache
        uses: actions/cache/restore@v6
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-${{ github.sha }}
          restore-keys: ccache-

      - run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          .ci/run

      # The fix of a failed test needs the objects, too.
      - if: always() && steps.cache.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ${{ steps.cache.outputs.cache-primary-key }}

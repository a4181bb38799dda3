# The tests of the engine and of the page. Pages and releases wait for these, and not for checks.yml.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part: [native, page]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The tests compare the lab with Debian 12's etcd, bash and coreutils. Running as root lets
    # `.ci/run` install Chromium, chromedriver and etcd with apt.
    container:
      image: rust:1.95-bookworm
      options: --init --shm-size=2g
    steps:
      - uses: actions/checkout@v7
      - name: Let git read a checkout that belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The accessibility tests fetch axe-core with npm.
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - uses: Swatinem/rust-cache@v2
        with:
          key: ${{ matrix.part }}
      # With this directory, `.ci/run` builds where the action above saves its cache.
      - run: mkdir -p target
      - run: .ci/run --only ${{ matrix.part }}

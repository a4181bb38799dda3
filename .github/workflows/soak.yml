name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    strategy:
      fail-fast: false
      matrix:
        # `firefox`, `webkit` and `kubernetes-real` need programs that this image lacks.
        # `fresh` needs to mount file systems.
        parts:
          - simulation lessons
          - kills kernel generator wasm-lints
          - properties explore why
          - sweeps systems
          - page
          - walk
          - install
          - releases clients
          - upstream
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: rust:1.95-bookworm
      options: --init --shm-size=2g
    steps:
      # `cargo install --git` cannot fetch from a shallow clone.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false
      - name: Install the other tools
        run: |
          git config --global --add safe.directory '*'
          rustup component add clippy
          apt-get update
          apt-get install -y --no-install-recommends python3-venv protobuf-compiler etcd-server etcd-client
      - run: cargo xtask soak ${{ matrix.parts }}

# Lints, other compilers and other systems. A failure here does not hold back the site.
name: Checks

on:
  push:
    branches: [main]
  pull_request:
  # A new compiler or advisory needs no commit.
  schedule:
    - cron: "43 3 * * 1"

permissions:
  contents: read

concurrency:
  group: checks-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: lints, image: "rust:1.95-bookworm", run: .ci/run --only lints && cargo xtask soak doc }
          - { name: newest stable Rust, image: "rust:bookworm", run: .ci/run }
          - { name: oldest Rust, image: "rust:1.92-bookworm", run: cargo test --locked && cargo xtask build }
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: ${{ matrix.image }}
      options: --init --shm-size=2g
    env:
      PROTOC: /nonexistent
    steps:
      - uses: actions/checkout@v7
      - name: Let git read a checkout that belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - run: ${{ matrix.run }}

  # Licences, bans, sources and security advisories; see deny.toml.
  dependencies:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: EmbarkStudios/cargo-deny-action@v2

  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: rustup update stable --no-self-update
      - run: cargo +stable test --locked --no-fail-fast

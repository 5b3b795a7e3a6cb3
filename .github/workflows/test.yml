# Linux runs everything on real servers. macOS and Windows run what needs none: types, lint and unit tests.
name: Test

on:
  push: { branches: [main] }
  pull_request:

permissions: { contents: read }

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  servers:
    strategy:
      fail-fast: false
      matrix:
        command:
          - .ci/run
          - npm run test:full -- --job scenarios
          - npm run test:full -- --job systems
          - npm run test:full -- --job proofs
          - npm run test:full -- --job stories
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version-file: .nvmrc, cache: npm }
      # Ubuntu gives ordinary users no namespaces, and Chromium makes its sandbox of them.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # The window's stories then run on the Electron that is shipped, not on an older one.
      - run: npm ci && node node_modules/electron/install.js
      # Only root can mount the small disks that tests fill, and a skipped test fails here.
      - run: sudo --preserve-env env "PATH=$PATH" ${{ matrix.command }}

  check:
    strategy:
      fail-fast: false
      matrix: { os: [macos-latest, windows-latest] }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    env: { CI: 'false' } # a server that cannot be had skips its tests by name
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version-file: .nvmrc, cache: npm }
      - run: npm run check

  audit:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version-file: .nvmrc }
      - run: npm run audit

  image:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - run: docker build -t marsad .
      - run: docker run --rm --read-only --tmpfs /tmp marsad # nothing is due

# Each check runs in one job. nightly.yml runs the tests that take too long for every commit.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  static:
    name: format, lint, types and package
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm run check:static
      - run: npm run check:package

  test:
    name: ${{ matrix.suite }} tests
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          - suite: first-steps
            command: .ci/first-steps
          - suite: main
            command: npm test && npm run test:rest
          - suite: slow
            command: npm run test:slow -- --exclude 'tools/go/**'
          - suite: browser
            command: npm run site && FAULTLAB_CHROMIUM=$(command -v google-chrome) npm run test:browser
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: ${{ matrix.command }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: test-costs-${{ matrix.suite }}
          path: .faultlab/test-costs.jsonl
          include-hidden-files: true

  peers:
    name: versions 4 and 5 of fast-check and Vitest
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: .ci/peers npm 5

  install:
    name: installation with npm 11 and 12
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: .ci/install 11 12

  go:
    name: go ${{ matrix.go }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        # The supported release, and whatever is released next.
        go: ['1.27', stable]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ matrix.go }}
          cache: false
      - run: npm ci --no-audit --no-fund
      - run: npm run test:slow -- tools/go tools/grade/go cli/e2e/course- cli/e2e/edit-loop cli/e2e/go. cli/e2e/shared-options

  go-tools:
    name: go with Delve and the race detector
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false
      - run: go install github.com/go-delve/delve/cmd/dlv@latest
      # The tests would be skipped without Delve, so fail here instead.
      - run: dlv version
      # Delve attaches to a running server, which Ubuntu allows only for a parent process.
      - run: sudo sysctl kernel.yama.ptrace_scope=0
      - run: npm ci --no-audit --no-fund
      - run: npx vitest run cli/e2e/course-tools.e2e.slow.test.ts

  go-macos:
    name: faultlab test on macOS
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false
      - run: npm ci --no-audit --no-fund
      - run: npm run build
      - run: node cli/faultlab.js test tools/go/testing/processes --lab 3A --count 3

  # The README's two commands, in a folder with an accent. Every system must produce the same runs.
  # The slow tests need Linux, for its signals and devices.
  platform:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    defaults:
      run:
        shell: bash
        working-directory: José
    steps:
      - uses: actions/checkout@v7
        with:
          path: José
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Run the demo
        run: |
          npm start -- --all | tee screen.txt
          grep -m1 -Eo 'digest [0-9a-f]{16}' screen.txt > digest.txt
      - run: node cli/faultlab.js doctor
      - if: runner.os != 'Linux'
        run: npm test && npm run test:slow -- smoke
      - uses: actions/upload-artifact@v7
        with:
          name: digest-${{ matrix.os }}
          path: José/digest.txt

  one-digest:
    name: the same digest on every machine
    needs: platform
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: digest-*
          path: digests
      - run: |
          head digests/*/digest.txt
          test "$(sort -u digests/*/digest.txt | wc -l)" -eq 1

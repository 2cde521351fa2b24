# Runs the tests that use many seeds, and the chaos scenarios with seeds that no run has had before.
name: nightly

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  deep:
    name: deep tests, part ${{ matrix.shard }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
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
      - run: npm run test:deep -- --shard ${{ matrix.shard }}/4

  sweeps:
    name: the default sweep of every lab and system
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: .ci/first-steps --systems

  fairness:
    name: random experiments on the reference implementation
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm run bench -- fairness --seed "nightly-$GITHUB_RUN_ID" --count 5000

  lessons:
    name: every lesson and challenge in a browser
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: >-
          FAULTLAB_DEEP=1 FAULTLAB_CHROMIUM=$(command -v google-chrome)
          npm run test:browser -- tools/viewer/lessons tools/viewer/challenges tools/viewer/digests

  # Fails when a new release of a peer is outside the range in package.json, or breaks a test.
  newest-peers:
    name: the newest Node, fast-check and Vitest with ${{ matrix.manager }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        manager: [npm, pnpm]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: latest
          cache: npm
      - run: npm ci --no-audit --no-fund
      - if: matrix.manager == 'pnpm'
        run: npm install --global pnpm
      - run: .ci/peers ${{ matrix.manager }} latest

  # The example has dependencies of its own, so the test suites cannot run it.
  bank:
    name: the Postgres example
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm run build
      - working-directory: examples/bank
        run: |
          npm install --no-audit --no-fund
          node ../../cli/faultlab.js run check-database.scenario.ts
          sweep='node ../../cli/faultlab.js sweep bank.scenario.ts --count 10'
          $sweep --set api=api-fixed.js
          $sweep | grep 'deposits succeeded, but the balance is'

  chaos:
    name: chaos, part ${{ matrix.shard }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm run build
      # The seeds contain the ID of the workflow run, so a repeated run gets the same seeds again.
      # Each part needs about 1,000 seeds, or some median would often miss its minimum by chance.
      - run: >-
          node cli/faultlab.js sweep '*/*chaos*' '*/everything*'
          --seeds "nightly-$GITHUB_RUN_ID/1..4000" --shard ${{ matrix.shard }}/4 --reporter github
      # `faultlab replay` and `faultlab shrink` accept each run's folder in this artifact.
      - name: Save the failing runs
        if: ${{ !success() }}
        uses: actions/upload-artifact@v7
        with:
          name: failing-runs-${{ matrix.shard }}
          path: |
            .faultlab/
            !.faultlab/latest
          include-hidden-files: true

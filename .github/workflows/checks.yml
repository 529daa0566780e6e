# The checks that run as an ordinary user. CONTRIBUTING.md says what only .ci/run covers.
name: checks
on: [push, pull_request]
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        steps:
          - format types unused package playbooks type-tests
          - unit
          - slow
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: npm test ${{ matrix.steps }}
  real-programs:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends openssh-server libnss-wrapper
      - run: npm test smoke
      # Without root, this turns one member into three with etcd as local processes.
      - run: npm start
      - run: bin/quorate demo --down

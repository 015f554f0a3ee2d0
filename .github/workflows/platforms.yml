# A short test on the systems that .ci/run does not cover.
name: platforms
on: [push, pull_request, workflow_dispatch]
permissions:
  contents: read

jobs:
  desktop:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm ci
      - run: npm start -- --version
      - run: npx chronik-server --version
      - run: npm run test:unit -- test/platforms/first-use.long.ts

  alpine:
    runs-on: ubuntu-latest
    container: node:24-alpine
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - run: npm ci
      - run: npm start -- --version
      - run: npx chronik-server --version
      - run: npm run test:unit -- test/platforms/first-use.long.ts

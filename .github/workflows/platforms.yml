# Builds the packages, and uses them on the real systems that .ci/run can only emulate, or not at all.
name: platforms
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
defaults:
  run:
    shell: bash

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: npm ci
      - run: npm run release -- --unchecked
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: release

  use:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { platform: linux-x64, os: ubuntu-latest }
          - { platform: linux-arm64, os: ubuntu-24.04-arm }
          - { platform: darwin-x64, os: macos-15-intel }
          - { platform: darwin-arm64, os: macos-latest }
          - { platform: win32-x64, os: windows-latest }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-python@v6
        with:
          python-version: "3.14"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: A clone starts
        run: |
          npm ci
          npm start -- --version
          npm run test:unit -- test/platforms/first-use.long.ts
      - if: runner.os == 'macOS'
        run: npm test
      - uses: actions/download-artifact@v7
        with:
          name: packages
          path: ${{ runner.temp }}/use
      - run: cp compat/deployment/platforms/{use-package.ts,test_fixture.py,pytest.ini,UseJar.java} "$RUNNER_TEMP/use"
      - name: The npm package
        working-directory: ${{ runner.temp }}/use
        run: |
          echo '{ "type": "module" }' > package.json
          npm install "chronik-stream@file:$(ls ./*.tgz)" @duckdb/node-api@2.0.1-r.2
          npx --no -- chronik-server --version
          node use-package.ts node_modules/chronik-stream
      - name: The wheel
        working-directory: ${{ runner.temp }}/use
        run: |
          python -m pip install pytest
          wheels=(*.whl)
          python -m pip install --no-index --find-links . --only-binary :all: "${wheels[0]%%-*}"
          python -m pytest test_fixture.py
      - name: The jars
        working-directory: ${{ runner.temp }}/use
        env:
          PLATFORM: ${{ matrix.platform }}
        run: |
          mkdir jars
          find maven \( -name "*-$PLATFORM.jar" -o -name 'chronik-junit-*[0-9].jar' \) -exec cp {} jars \;
          java -cp 'jars/*' UseJar.java

  alpine:
    needs: build
    runs-on: ubuntu-latest
    container: node:26-alpine
    timeout-minutes: 20
    defaults:
      run:
        shell: sh
    steps:
      - uses: actions/checkout@v6
      - name: A clone starts
        run: |
          npm ci
          npm start -- --version
          npm run test:unit -- test/platforms/first-use.long.ts
      - uses: actions/download-artifact@v7
        with:
          name: packages
          path: /tmp/use
      - run: cp compat/deployment/platforms/use-package.ts /tmp/use
      - name: The npm package
        working-directory: /tmp/use
        run: |
          echo '{ "type": "module" }' > package.json
          npm install "chronik-stream@file:$(ls ./*.tgz)" @duckdb/node-api@2.0.1-r.2
          npx --no -- chronik-server --version
          node use-package.ts node_modules/chronik-stream

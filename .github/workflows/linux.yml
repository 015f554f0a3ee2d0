# One job for each suite of .ci/run: the checks that fit into 20 minutes, and all checks every night.
name: linux
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
    inputs:
      all:
        type: boolean
permissions:
  contents: read

jobs:
  checks:
    name: ${{ matrix.suite }}
    strategy:
      fail-fast: false
      matrix:
        suite: [basics, storage, cluster, releases, protocol, simulator, web, deployment, benchmarks]
    runs-on: ubuntu-latest
    # compat/setup.sh installs Debian's packages, and the checks need root for namespaces and mounts.
    container:
      image: node:26-bookworm
      options: --privileged --init
    timeout-minutes: ${{ (inputs.all || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 300 || 60 }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - run: apt-get update && apt-get install -y --no-install-recommends default-jdk-headless maven python3-venv
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache-dependency-path: compat/clients/go/go.sum
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/cache@v5
        with:
          path: /tmp/chronik-ci/verdicts.json
          key: records-${{ matrix.suite }}-${{ github.run_id }}
          restore-keys: records-${{ matrix.suite }}-
      - name: .ci/run
        shell: bash
        env:
          SUITE: ${{ matrix.suite }}
          CI_RECORDS: /tmp/chronik-ci
          ALL: ${{ inputs.all || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
        run: |
          git config --global --add safe.directory "$PWD"
          # These checks need cgroups v1, which these runners do not have.
          options=(--without deployment/kubernetes --without benchmarks/large-node)
          if [[ $ALL == true ]]; then
            # The seed changes every night, also if the commit does not.
            options+=(--seed "$((GITHUB_RUN_NUMBER * 10000))")
          else
            options+=(--fit)
          fi
          .ci/run "$SUITE" "${options[@]}"

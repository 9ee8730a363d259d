# All tiers of the tests (docs/internals/testing.md), and the tests on a cluster with each Kubernetes that
# kind has.
# This workflow has never run, because the repository is not on GitHub yet.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {run: test lint integration, minutes: 90}
          - {run: race, minutes: 90}
          - {run: e2e, minutes: 280}
          - {run: loadtest-tools loadtest-compare, minutes: 60}
          - {run: test-v2, minutes: 30}
          - {run: fuzz FUZZTIME=5m, minutes: 240}
          - {run: kill, minutes: 75}
          - {run: examples, minutes: 60}
          - {run: e2e-engine, minutes: 60}
          - {run: e2e-v2, minutes: 180}
          - {run: restore, minutes: 120}
          - {run: e2e-long, minutes: 350}
          - {run: release-dry-run, minutes: 60}
          # The images of kind v0.33.0, as its release notes list them; that of 1.33 is from v0.31.0.
          - {run: "e2e-kind KIND_IMAGE=kindest/node:v1.37.0@sha256:a1ed56cfb0e7b93589bdf97c8cd566405a265939e3620fc4f5de89adff580ae5 MINUTES=105", minutes: 115}
          - {run: "e2e-kind KIND_IMAGE=kindest/node:v1.36.4@sha256:099e049362a1526b2db71494e1947aae99bd16290d7c895f2b7ea312e3cbfaed MINUTES=105", minutes: 115}
          - {run: "e2e-kind KIND_IMAGE=kindest/node:v1.35.8@sha256:07b2536e30b803ed61d1677a79df6115f798ce64c80f9e22f6ed45afd09323c0 MINUTES=105", minutes: 115}
          - {run: "e2e-kind KIND_IMAGE=kindest/node:v1.34.11@sha256:44e222ee2132dab25ff87301682f89eb82c7880ea3a1bf543bfe9708fd08d67d MINUTES=105", minutes: 115}
          - {run: "e2e-kind KIND_IMAGE=kindest/node:v1.33.7@sha256:d26ef333bdb2cbe9862a0f7c3803ecc7b4303d8cea8e814b481b09949d353040 MINUTES=105", minutes: 115}
    name: make ${{ matrix.run }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.minutes }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version-file: go.mod
      - uses: actions/setup-node@2028fbc5c25fe9cf00d9f06a71cc4710d4507903 # v6.0.0
        with:
          node-version: 26
      - run: sudo --preserve-env=PATH,GOCACHE,GOMODCACHE,CI make ${{ matrix.run }}

# CI calls the same targets as everyone. Actions are pinned by commit, tokens can only read.
# This workflow has never run, because the repository is not on GitHub yet.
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
  make:
    strategy:
      fail-fast: false
      matrix:
        include:
          # MINUTES ends a test that hangs, with its name, before the job's time is up.
          - {run: make test MINUTES=25, minutes: 30}
          - {run: make race MINUTES=40, minutes: 45}
          # As root every cgroup can be written, and a cluster started: its programs are built first.
          - {run: "sudo --preserve-env=PATH,XDG_CACHE_HOME MINUTES=65 .ci/run", minutes: 90, cluster: true}
          - {run: "sudo --preserve-env=PATH,XDG_CACHE_HOME make test-v2", minutes: 20}
          - {run: make platforms, minutes: 20}
          - {run: "sudo --preserve-env=PATH,XDG_CACHE_HOME make demo", minutes: 15}
    name: ${{ matrix.run }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.minutes }}
    env:
      XDG_CACHE_HOME: /var/tmp/cache # of Go and of the test cluster, for root too
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version-file: go.mod
          cache: false # it does not see what root compiles
      - uses: actions/setup-node@2028fbc5c25fe9cf00d9f06a71cc4710d4507903 # v6.0.0
        with:
          node-version: 26
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: /var/tmp/cache/go-build
          key: build-${{ strategy.job-index }}-${{ hashFiles('go.sum', 'test/tools/go.sum') }}
          restore-keys: build-${{ strategy.job-index }}-
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        if: matrix.cluster
        with:
          path: /var/tmp/cache/plimsoll/cluster
          key: cluster-${{ hashFiles('test/kube/binaries/**') }}
          restore-keys: cluster-
      - run: ${{ matrix.run }}
      - run: sudo chown -R "$USER" "$XDG_CACHE_HOME" # so that it can be saved

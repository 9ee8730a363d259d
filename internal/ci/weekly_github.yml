# Every week: verifies the last change of requests and limits, scans the cluster, and opens one pull request.
# It only reads the cluster. Written by "plimsoll init --ci github --weekly"; see Plimsoll's docs/weekly.md
#
# Add the secret PLIMSOLL_KUBECONFIG, and allow Actions to create pull requests in the repository's settings.
# For your checks to start on the pull request, replace github.token by a token of your own, in both places below.
name: weekly-sizes
on:
  schedule:
    - cron: "17 6 * * 2" # Tuesday, in UTC
  workflow_dispatch:
permissions:
  contents: write
  pull-requests: write
concurrency:
  group: ${{ github.workflow_ref }}
env:
  @VARIABLES@
jobs:
  weekly-sizes:
    runs-on: ubuntu-24.04 # or a runner of your own that reaches the cluster
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0 # the history has what was tested and reverted
          token: ${{ github.token }} # pushes the branch
      - name: Install Plimsoll
        run: |
          rm -rf .plimsoll # of an earlier job, on a runner of your own
          mkdir .plimsoll
          @INSTALL@
      - name: Verify, scan, and open the pull request
        env:
          GITHUB_TOKEN: ${{ github.token }}
          PLIMSOLL_KUBECONFIG: ${{ secrets.PLIMSOLL_KUBECONFIG }}
        run: |
          @WEEKLY@
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: always()
        with:
          name: plimsoll-report
          path: plimsoll-report

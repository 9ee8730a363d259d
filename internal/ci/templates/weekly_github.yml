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
  <% .Script "weekly.yml" 2 %>
jobs:
  weekly-sizes:
    runs-on: ubuntu-24.04 # or a runner of your own that reaches the cluster
    timeout-minutes: 60
    steps:
      - uses: <% uses "checkout" %>
        with:
          fetch-depth: 0 # the history has what was tested and reverted
          token: ${{ github.token }} # pushes the branch
      - name: Install Plimsoll
        run: |
          <% .Script "install.sh" 10 %>
      - name: Verify, scan, and open the pull request
        env:
          GITHUB_TOKEN: ${{ github.token }}
          PLIMSOLL_KUBECONFIG: ${{ secrets.PLIMSOLL_KUBECONFIG }}
        run: exec .plimsoll/plimsoll job weekly
      - uses: <% uses "upload-artifact" %>
        if: always()
        with: {name: plimsoll-report, path: plimsoll-report}

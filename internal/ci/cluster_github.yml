# Load-tests the image and the manifests of each pull request in a cluster, without deploying them. If they do not fit
# their requests and limits, the job is red, and its one comment shows the diff to commit.
# Written by "plimsoll init --ci github"; see Plimsoll's docs/ci.md
#
# The runner needs:
# - the secret KUBECONFIG: a kubeconfig with the role "edit" in the namespace of the test, best in a staging cluster
# - a network path to that cluster's API server
# - the right to push IMAGE to a registry that the cluster pulls from: add your log-in before the step "Build"
# - Plimsoll's own image in such a registry, of the version below: "plimsoll image --push REGISTRY/plimsoll" makes it
# - helm, if the manifests are a chart
# The repository needs the scenario file @FILE@, with the service's real traffic.
name: limits
on:
  pull_request:
permissions:
  contents: read
concurrency:
  group: limits-${{ github.ref }}
  cancel-in-progress: true
env:
  BUILD: @BUILD@ # builds and pushes $IMAGE
  IMAGE: @APPLICATION_IMAGE@ # the image of the pull request; if empty, the one in the manifests is tested
  CONTAINER: @CONTAINER@ # the container that gets $IMAGE
  PLIMSOLL_IMAGE: @OWN_IMAGE@ # Plimsoll's own image, which sends the load; if empty, that of the release
  @VARIABLES@
jobs:
  limits:
    # The code of a fork must not run in your cluster.
    if: ${{ github.event.pull_request.head.repo.full_name == github.repository }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Install Plimsoll
        run: |
          rm -rf .plimsoll # of an earlier job, on a runner of your own
          mkdir .plimsoll
          @INSTALL@
      - name: Build
        run: sh -ec "$BUILD"
      - name: Load-test the release
        env:
          KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG }}
        run: |
          KUBECONFIG=$(mktemp)
          export KUBECONFIG
          trap 'rm -f "$KUBECONFIG"' EXIT
          printf '%s\n' "${KUBECONFIG_TEXT:?add the secret KUBECONFIG to this repository}" >"$KUBECONFIG"
          @TEST@
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: always()
        with:
          name: plimsoll-report
          path: plimsoll-report
  # GitHub counts a skipped job as passed, so this one says that a fork was not tested.
  fork:
    if: ${{ github.event.pull_request.head.repo.full_name != github.repository }}
    runs-on: ubuntu-24.04
    steps:
      - run: |
          echo "A fork gets no access to the cluster. Review its code, and push it to a branch of this repository."
          exit 1
  # This job may write, so it does not build or run your service.
  comment:
    needs: limits
    if: ${{ !cancelled() && needs.limits.result != 'skipped' }}
    permissions:
      contents: read
      pull-requests: write
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        continue-on-error: true # there is none if the build failed
        with:
          name: plimsoll-report
          path: plimsoll-report
      - name: Install Plimsoll
        run: |
          rm -rf .plimsoll
          mkdir .plimsoll
          @INSTALL@
      - name: Comment
        env:
          GITHUB_TOKEN: ${{ github.token }}
        run: .plimsoll/plimsoll comment plimsoll-report/comment.md

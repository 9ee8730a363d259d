# Load-tests the image and the manifests of each pull request in a cluster, beside those of the target branch, and
# deploys nothing. One comment has the verdict, and the diff to commit if the release needs higher values.
# Written by "plimsoll init --ci github"; see Plimsoll's docs/ci.md
#
# The runner needs:
# - the secret KUBECONFIG: a kubeconfig with the role "edit" in the namespace of the test, best in a staging cluster
# - a network path to that cluster's API server
# - the right to push IMAGE to a registry that the cluster pulls from: add your log-in before the step "Build"
# - Plimsoll's own image in such a registry, of the version below: "plimsoll image --push REGISTRY/plimsoll" makes it
# - helm, if the manifests are a chart
# The repository needs the scenario file @FILE@, with the service's real traffic.
# Make the jobs limits@SUFFIX@ and fork@SUFFIX@ required checks.
name: limits@SUFFIX@
on:
  pull_request:
  merge_group:
permissions:
  contents: read
concurrency:
  group: limits@SUFFIX@-${{ github.ref }}
  cancel-in-progress: true
env:
  BUILD: @BUILD@ # builds and pushes $IMAGE
  IMAGE: @APPLICATION_IMAGE@ # the image of the pull request; if empty, the one in the manifests is tested
  CONTAINER: @CONTAINER@ # the container that gets $IMAGE
  PLIMSOLL_IMAGE: @OWN_IMAGE@ # Plimsoll's own image, which sends the load; if empty, that of the release
  @VARIABLES@
jobs:
  limits@SUFFIX@:
    # The code of a fork must not run in your cluster. A merge queue would give the secret to whatever is queued, so
    # there the job is skipped, which counts as passed. To test the queue too, require the check fork@SUFFIX@, which
    # keeps forks out of the queue, and set the repository variable PLIMSOLL_TEST_QUEUE to true.
    if: >-
      ${{ github.event.pull_request.head.repo.full_name == github.repository ||
      (github.event_name == 'merge_group' && vars.PLIMSOLL_TEST_QUEUE == 'true') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          # A pull request is checked out merged, so its first parent is the target branch. A queue needs more commits.
          fetch-depth: ${{ github.event_name != 'merge_group' && 2 || 0 }}
      - name: Check that Dependabot may use the cluster
        env:
          REFUSED: ${{ github.actor == 'dependabot[bot]' && secrets.KUBECONFIG == '' }}
        run: |
          if [ "$REFUSED" = true ]; then
            mkdir -p plimsoll-report
            printf '%s\n' "Not tested: Dependabot gets only its own secrets." \
              "Review this update, and push a commit to its branch to start the test." \
              "To test every update unreviewed, add KUBECONFIG and your registry's log-in as Dependabot secrets." |
              tee plimsoll-report/comment.md
            exit 2
          fi
      - name: Install Plimsoll
        run: |
          rm -rf .plimsoll # of an earlier job, on a runner of your own
          mkdir .plimsoll
          @INSTALL@
      - name: Build
        env:
          BEFORE: ${{ github.event.merge_group.base_sha || 'HEAD^1' }}
        run: |
          @BUILDS@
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
          name: plimsoll-report@SUFFIX@
          path: plimsoll-report
  # GitHub counts a skipped job as passed, so this one says that a fork was not tested.
  fork@SUFFIX@:
    if: ${{ github.event.pull_request && github.event.pull_request.head.repo.full_name != github.repository }}
    runs-on: ubuntu-24.04
    steps:
      - run: |
          echo "A fork gets no access to the cluster. Review its code, and push it to a branch of this repository."
          exit 1
  # This job may write, so it does not build or run your service.
  comment@SUFFIX@:
    needs: limits@SUFFIX@
    if: ${{ !cancelled() && github.event_name == 'pull_request' && needs.limits@SUFFIX@.result != 'skipped' }}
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
          name: plimsoll-report@SUFFIX@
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

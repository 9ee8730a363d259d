# Load-tests the image and the manifests of each pull request in a kind cluster on the runner, beside those of the
# target branch. It needs no secret, so it also tests forks and the updates of Dependabot.
# Written by "plimsoll init --ci github --kind"; see Plimsoll's docs/ci.md
#
# The CPU figures of a runner do not transfer to your nodes. Find CPU values in your own cluster.
# The cluster is empty: the test has to bring its databases (--with), and the nodes pull only public images.
# $IMAGE is in no registry, so its container must not have "imagePullPolicy: Always".
#
# The runner needs Docker, and helm if the manifests are a chart. GitHub's own runners have both.
# The repository needs the scenario file @FILE@, with the service's real traffic.
# Make the job limits@SUFFIX@ a required check.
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
  BUILD: @BUILD@ # builds $IMAGE on the runner
  IMAGE: @APPLICATION_IMAGE@ # the image of the pull request; if empty, the one in the manifests is tested
  CONTAINER: @CONTAINER@ # the container that gets $IMAGE
  PLIMSOLL_IMAGE: @OWN_IMAGE@ # Plimsoll's own image; if empty, Plimsoll loads its image into kind
  @VARIABLES@
jobs:
  limits@SUFFIX@:
    # This job runs the code of forks. Give it no secret, and do not move it to a runner of your own.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          # A pull request is checked out merged, so its first parent is the target branch. A queue needs more commits.
          fetch-depth: ${{ github.event_name != 'merge_group' && 2 || 0 }}
      - name: Install Plimsoll
        run: |
          rm -rf .plimsoll
          mkdir .plimsoll
          @INSTALL@
      - name: Build
        env:
          BEFORE: ${{ github.event.merge_group.base_sha || 'HEAD^1' }}
        run: |
          @BUILDS@
      - name: Load-test the release in kind
        run: |
          @TEST@
      - name: Show the result
        if: always()
        run: if [ -f plimsoll-report/comment.md ]; then cat plimsoll-report/comment.md >>"$GITHUB_STEP_SUMMARY"; fi
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: always()
        with:
          name: plimsoll-report@SUFFIX@
          path: plimsoll-report
  # This job may write, so it does not build or run your service. A fork may not comment: its result is in the summary
  # of the job limits@SUFFIX@.
  comment@SUFFIX@:
    needs: limits@SUFFIX@
    if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}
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

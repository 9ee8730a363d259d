<% define "install" %>
<%- if .Cached %>
      - uses: actions/cache/restore@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0<% .If %>
        with:
          path: .plimsoll-cache/program
          key: plimsoll-program-${{ env.PLIMSOLL_VERSION }}-
          restore-keys: plimsoll-program-${{ env.PLIMSOLL_VERSION }}-
<%- end %>
      - name: Install Plimsoll<% .If %>
        id: install
        run: |
          rm -rf .plimsoll # of an earlier job, on a runner of your own
          mkdir .plimsoll
          @INSTALL@
<%- if .Cached %>
      - uses: actions/cache/save@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        if: steps.install.outputs.built != ''
        with:
          path: .plimsoll-cache/program
          key: plimsoll-program-${{ env.PLIMSOLL_VERSION }}-${{ steps.install.outputs.built }}
<%- end %>
<%- end -%>

<% define "checkout" %>
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          # A pull request is checked out merged, so its first parent is the target branch. A queue needs more commits.
          fetch-depth: ${{ github.event_name != 'merge_group' && 2 || 0 }}
<%- end -%>

# Load-tests the image and the manifests of each pull request, beside those of the target branch, and deploys nothing.
# One comment has the verdict, and the diff to commit if the release needs higher values.
# Written by "plimsoll init --ci github<% if .Kind %> --kind<% end %>"; see Plimsoll's docs/ci.md
<%- if .Kind %>
# The test runs in a kind cluster on the runner, which needs Docker, and helm for a chart. GitHub's runners have both.
<%- else %>
# The runner has to reach the cluster's API server, and needs helm for a chart.
<%- end %>
#
@STEPS@
name: limits@SUFFIX@
on:
  pull_request:
    # The label for hosts starts a new test. After any other, the job reports the commit's result again, because a
    # skipped job would count as passed.
    types: [opened, synchronize, reopened, labeled, unlabeled]
  merge_group:
<%- if .Cached %>
  push:
    branches: [main, master] # only fills the cache, which all pull requests can then read
<%- end %>
permissions:
  contents: read
concurrency:
  group: limits@SUFFIX@-${{ github.ref }}
  cancel-in-progress: ${{ !endsWith(github.event.action, 'labeled') }} # a label waits for the test that is running
env:
  BUILD: @BUILD@ # builds $IMAGE<% if not .Kind %>, and pushes it<% end %>
  IMAGE: @APPLICATION_IMAGE@ # the image of the pull request; if empty, the one in the manifests is tested
  CONTAINER: @CONTAINER@ # the container that gets $IMAGE
  PLIMSOLL_IMAGE: @OWN_IMAGE@ # Plimsoll's own image, which sends the load; if empty, Plimsoll chooses one
  BEFORE: ${{ github.event.merge_group.base_sha || 'HEAD^1' }} # the target branch
  HEAD_COMMIT: ${{ github.event.pull_request.head.sha || github.sha }}
  LABELS: ${{ join(github.event.pull_request.labels.*.name, ',') }}
  @VARIABLES@
jobs:
  limits@SUFFIX@:
<%- if .Kind %>
    # This job runs the code of forks, so do not move it to a runner of your own.
    if: github.event_name != 'push'
<%- else %>
    # The code of a fork must not run in your cluster. A merge queue would give the secret to whatever is queued, so
    # there the job is skipped, which counts as passed. To test the queue too, require the check fork@SUFFIX@, which
    # keeps forks out of the queue, and set the repository variable PLIMSOLL_TEST_QUEUE to true.
    if: >-
      ${{ github.event.pull_request.head.repo.full_name == github.repository ||
      (github.event_name == 'merge_group' && vars.PLIMSOLL_TEST_QUEUE == 'true') }}
<%- end %>
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
      pull-requests: read
<%- if not .Kind %>
      # id-token: write # for the log-in with OIDC below
<%- end %>
    steps:
<%- template "checkout" %>
      - uses: actions/cache/restore@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        if: endsWith(github.event.action, 'labeled') && github.run_attempt == 1
        with:
          path: .plimsoll-cache/result
          key: plimsoll-result@SUFFIX@-${{ env.HEAD_COMMIT }}-
          restore-keys: plimsoll-result@SUFFIX@-${{ env.HEAD_COMMIT }}-
      - name: Read the labels of the queued pull request
        if: github.event_name == 'merge_group'
        continue-on-error: true # nothing is accepted then
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          number=${GITHUB_REF##*/pr-}
          pull=$(gh api "repos/$GITHUB_REPOSITORY/pulls/${number%%-*}" \
            --jq '"HEAD_COMMIT=\(.head.sha)\nLABELS=\([.labels[].name] | join(","))"')
          printf '%s\n' "$pull" >>"$GITHUB_ENV"
      - name: Decide whether to test
        id: changes
        env:
          BY_LABEL: ${{ endsWith(github.event.action, 'labeled') && github.run_attempt == 1 }}
        run: |
          @CHANGES@
          @LABELS@
          if [ "$BY_LABEL" = true ] && [ -f "$result/exit-code" ]; then
            echo "Only the labels have changed, so the result of this commit holds."
            cp -R "$result/." plimsoll-report
            test=false
          fi
          echo "test=$test" >>"$GITHUB_OUTPUT"
<%- if not .Kind %>
      - name: Check that Dependabot may use the cluster<% .Tests.If %>
        env:
          REFUSED: ${{ github.actor == 'dependabot[bot]' && secrets.KUBECONFIG == '' }}
        run: |
          if [ "$REFUSED" = true ]; then
            printf '%s\n' "Not tested: Dependabot gets only its own secrets." \
              "Review this update, and push a commit to its branch to start the test." \
              "To test every update unreviewed, add this job's secrets as Dependabot secrets." |
              tee plimsoll-report/comment.md
            exit 2
          fi
<%- end %>
<%- template "install" .Tests %>
<%- if not .Kind %>
      # YOUR CLOUD'S LOG-IN WITH OIDC GOES HERE, in place of the secrets for the cluster and the registry.
      # Let its steps write ~/.kube/config, and give each the "if" of the next step.
<%- end %>
      - name: Build<% .Tests.If %>
        env:
          SUBMODULE_TOKEN: ${{ secrets.SUBMODULE_TOKEN }}
<%- if .Pushes %>
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
<%- end %>
        run: |
          @BUILDS@
      - name: Load-test the release<% if .Kind %> in kind<% end %><% .Tests.If %>
<%- if or .Secrets (not .Kind) %>
        env:
<%- end %>
<%- range .Secrets %>
          <% . %>: ${{ secrets.<% . %> }}
<%- end %>
<%- if not .Kind %>
          KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG }}
<%- end %>
        run: |
<%- if not .Kind %>
          if [ -n "$KUBECONFIG_TEXT" ] || [ ! -s "${KUBECONFIG:-$HOME/.kube/config}" ]; then
            KUBECONFIG=$(mktemp)
            export KUBECONFIG
            trap 'rm -f "$KUBECONFIG"' EXIT
            printf '%s\n' "${KUBECONFIG_TEXT:?add the secret KUBECONFIG to this repository}" >"$KUBECONFIG"
          fi
<%- end %>
          @LABELS@
          @TEST@
      - name: Give the verdict
        run: |
          @LABELS@
          @VERDICT@
          conclude
      - uses: actions/cache/save@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        if: ${{ !cancelled() && steps.changes.outputs.test == 'true' }}
        with:
          path: .plimsoll-cache/result
          key: plimsoll-result@SUFFIX@-${{ env.HEAD_COMMIT }}-${{ github.run_id }}-${{ github.run_attempt }}
      - name: Show the result
        if: always()
        run: if [ -f plimsoll-report/comment.md ]; then cat plimsoll-report/comment.md >>"$GITHUB_STEP_SUMMARY"; fi
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: always()
        with:
          name: plimsoll-report@SUFFIX@
          path: plimsoll-report
          overwrite: true # the report of an earlier attempt
<%- if not .Kind %>
  # GitHub counts a skipped job as passed, so this one says that a fork was not tested.
  fork@SUFFIX@:
    if: ${{ github.event.pull_request && github.event.pull_request.head.repo.full_name != github.repository }}
    runs-on: ubuntu-24.04
    steps:
<%- template "checkout" %>
      - run: |
          @CHANGES@
          if [ "$test" = true ]; then
            echo "A fork gets no access to the cluster. Review its code, and push it to a branch of this repository."
            exit 1
          fi
<%- end %>
  # This job may write, so it does not build or run your service. A fork may not comment.
  comment@SUFFIX@:
    needs: limits@SUFFIX@
    if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}
    permissions:
      contents: read
      pull-requests: write
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
<%- template "checkout" %>
      - run: rm -rf plimsoll-report # only the report of the test counts
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        continue-on-error: true # there is none if the build failed
        with:
          name: plimsoll-report@SUFFIX@
          path: plimsoll-report
<%- template "install" . %>
      - name: Comment
        env:
          GITHUB_TOKEN: ${{ github.token }}
        run: |
          @COMMENT@
<%- if .Cached %>
  cache@SUFFIX@:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
<%- template "install" . %>
<%- end %>

# Load-tests each pull request beside its target branch, <% if .InCluster %>in your cluster<% else %>on the runner<% end %>. It deploys nothing.
# Written by "plimsoll init --ci github", which can write it again. See Plimsoll's docs/ci.md.
<%- if .NamesSecrets %>
# Who gets the secrets that this file names? No label changes that, and neither does who starts the job.
# - A colleague, whose pull request comes from a branch of this repository, gets all of them.
# - A fork gets none. Dependabot gets none. <% if .NeedsSecrets %>Plimsoll builds nothing for them, and is red if a test is due.<% else %>Their code runs, so use only GitHub's own runners.<% end %>
# - Any commit in a merge queue gets all of them<% if .NeedsSecrets %> if the variable PLIMSOLL_TEST_QUEUE is true, or else is not tested<% end %>.
<%- else %>
# This file names no secret, so nobody gets one. Add none by hand: a person's label would give it to Dependabot's update.
# The code of a fork and of Dependabot runs too, so use only GitHub's own runners.
<%- end %>
name: limits<% .Suffix %>
on:
  pull_request:
    types: [opened, synchronize, reopened, labeled, unlabeled] # a label can accept a result
  merge_group:
  push:<% only (or .IsCached .OnRunner) %>
    branches: [main, master]<% only (or .IsCached .OnRunner) %>
permissions: {contents: read, pull-requests: read}
concurrency:
  group: limits<% .Suffix %>-${{ github.ref }}
  cancel-in-progress: ${{ !endsWith(github.event.action, 'labeled') }} # a label waits for the running test
jobs:
  <% .TestJob %>:<% if not .NamesSecrets %> # make this a required check<% end %>
<%- if .NamesSecrets %>
    if: >- # no runner starts if a person labels Dependabot's update, because GitHub would send the secrets to it
      (github.event.pull_request.user.login != 'dependabot[bot]' || github.actor == 'dependabot[bot]')<% if or .NeedsSecrets (not .OnRunner) %> &&<% end %>
      (github.event_name == 'pull_request' || <% if .OnRunner %>github.event_name == 'push' || <% end %>(github.event_name == 'merge_group' && vars.PLIMSOLL_TEST_QUEUE == 'true'))<% only .NeedsSecrets %>
      github.event_name != 'push'<% only (not (or .NeedsSecrets .OnRunner)) %>
<%- else if not .OnRunner %>
    if: github.event_name != 'push'
<%- end %>
    runs-on: ubuntu-24.04
    timeout-minutes: 60
<%- if .NamesSecrets %>
    env:
      TRUSTED: >- # false for a fork and for Dependabot
        ${{ github.event_name != 'pull_request' || (github.event.pull_request.user.login != 'dependabot[bot]' &&
        github.event.pull_request.head.repo.full_name == github.repository) }}
<%- end %>
    steps:
      - uses: <% uses "checkout" %>
        with:
          persist-credentials: false<% only (not .OnRunner) %>
          fetch-depth: ${{ github.event_name != 'merge_group' && 2 || 0 }} # includes the target branch
<%- if .IsCached %>
      - <% if not .OnRunner %>&cache <% end %># the program that an earlier job has built
        id: cache
        uses: <% uses "cache" %>
        with: {path: .plimsoll/plimsoll, key: "plimsoll-<% .Version %>-${{ runner.arch }}"}
      - <% if not .OnRunner %>&install <% end %># if the cache has none
        name: Install Plimsoll
        if: steps.cache.outputs.cache-hit != 'true'
<%- else %>
      - name: Install Plimsoll
<%- end %>
        run: &install-script |
          <% .Script "install.sh" 10 %>
      - uses: <% uses "cache/restore" %>
        with: # the last result, so that a label needs no second test
          path: plimsoll-report
          key: result<% .Suffix %>-${{ github.ref }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: result<% .Suffix %>-${{ github.ref }}-
      # To log in with OIDC instead, allow "id-token: write", and add those steps here with "if: env.TRUSTED == 'true'".<% only .InCluster %>
      - name: Build both versions, and test them
        env:
          BUILD: <% quote .Build %><% only .Build %>
          IMAGE: <% printf "%q" .Image %> # each build gets a tag<% only .Image %>
          CHECK: <% print ".plimsoll/plimsoll check" .Arguments | quote %>
          GITHUB_TOKEN: ${{ github.token }} # may only read
          KUBECONFIG_TEXT: ${{ env.TRUSTED == 'true' && secrets.KUBECONFIG || '' }}<% only .InCluster %>
<%- range .OtherSecrets %>
          <% . %>: ${{ env.TRUSTED == 'true' && secrets.<% . %> || '' }}
<%- end %>
        run: <% .Job %>
      - uses: <% uses "cache/save" %>
        if: ${{ !cancelled() }}
        with: {path: plimsoll-report, key: "result<% .Suffix %>-${{ github.ref }}-${{ github.run_id }}-${{ github.run_attempt }}"}
      - uses: <% uses "upload-artifact" %>
        if: always()
        with: {name: plimsoll-report<% .Suffix %>, path: plimsoll-report, overwrite: true}
<%- if .NamesSecrets %>
  limits<% .Suffix %>: # make this a required check. It uses no action, because Dependabot may have changed that too
    needs: <% .TestJob %>
    if: always() && (github.event_name == 'pull_request' || needs.<% .TestJob %>.result != 'skipped')
    permissions: {checks: read}
    runs-on: ubuntu-24.04
    steps:
      - env: {RESULT: "${{ needs.<% .TestJob %>.result }}", COMMIT: "${{ github.event.pull_request.head.sha }}", GH_TOKEN: "${{ github.token }}"}
        run: |
          [ "$RESULT" != skipped ] || RESULT=$(gh api "repos/$GITHUB_REPOSITORY/commits/$COMMIT/check-runs?check_name=<% .TestJob %>&filter=all" \
            --jq '.check_runs | map(select(.conclusion != "skipped")) | max_by(.id).conclusion')
          echo "The last test of this commit: ${RESULT:-none}. Only Dependabot's own run tests its update, so run that again after a label."
          [ "$RESULT" = success ]
<%- end %>
  comment<% .Suffix %>: # may write, so it runs no code of the pull request, and no action that Dependabot has updated
    needs: <% .TestJob %>
    if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository &&
      github.event.pull_request.user.login != 'dependabot[bot]' && needs.<% .TestJob %>.result != 'skipped' }}
    permissions: {contents: read, pull-requests: write}
    runs-on: ubuntu-24.04
    steps:
<%- if .IsCommitted %>
      - uses: <% uses "checkout" %>
        with: {ref: "${{ github.base_ref }}", persist-credentials: false} # the target branch
<%- end %>
      - uses: <% uses "download-artifact" %>
        continue-on-error: true # the comment then says that the test did not finish
        with: {name: plimsoll-report<% .Suffix %>, path: plimsoll-report}
      - run: *install-script
        if: hashFiles('plimsoll-report/skipped') == ''<% only .Compiles %>
      - run: .plimsoll/plimsoll job comment
        if: hashFiles('plimsoll-report/skipped') == ''<% only .Compiles %>
        env: {GITHUB_TOKEN: "${{ github.token }}"}
<%- if .OnRunner %>
  baseline<% .Suffix %>: # may write, and never runs for a pull request
    needs: <% .TestJob %>
    if: github.event_name == 'push'
    permissions: {contents: write}
    runs-on: ubuntu-24.04
    steps:
      - uses: <% uses "checkout" %>
      - uses: <% uses "download-artifact" %>
        with: {name: plimsoll-report<% .Suffix %>, path: plimsoll-report}
      - run: |
          <% .Script "baseline.sh" 10 %>
<%- else if .IsCached %>
  cache<% .Suffix %>: # builds Plimsoll once for all pull requests
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    steps: [*cache, *install]
<%- end %>

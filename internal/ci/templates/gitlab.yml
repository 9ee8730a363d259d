# Load-tests each merge request beside its target branch, <% if .InCluster %>in your cluster<% else %>on the runner<% end %>. It deploys nothing.
# Written by "plimsoll init --ci gitlab", which can write it again. See Plimsoll's docs/ci.md.
# Who gets this project's variables, such as <% if .InCluster %>KUBECONFIG<% else %>SUBMODULE_TOKEN<% end %>? No label changes that.
# - A colleague gets them. So does a bot such as Dependabot, if it may push a branch to this project.
# - A fork gets none, and is not tested.<% only .InCluster %>
# - A fork gets none, unless a maintainer runs its pipeline in this project.<% only (not .InCluster) %>
workflow: # lets your jobs without "rules" join the merge request's pipeline, which alone can block the merge
  rules:
    - {if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID != $CI_PROJECT_ID, when: never} # a fork<% only .InCluster %>
    - when: always
<%- if .Compiles %>
limits<% .Suffix %>-install: # only this job writes the program to the cache, because it runs none of your code
  stage: .pre
  image: golang:1.27
  rules: &rules [{if: <% template "rule" . %>}]
  inherit: {default: [tags]}
  variables: {GIT_STRATEGY: empty}
  cache: {key: plimsoll-<% .Version %>, paths: [.plimsoll/plimsoll]}<% only .IsCached %>
  script:
    - if [ -x .plimsoll/plimsoll ]; then exit 0; fi<% only .IsCached %>
    - &install |
      <% .Script "install.sh" 6 %>
  artifacts: {paths: [.plimsoll/plimsoll], expire_in: 1 day}
<%- end %>
limits<% .Suffix %>:
  image: docker:29<% only (not .OnRunner) %>
  image: golang:1.27 # or any image that builds your service. The runner needs privileged = true<% only .OnRunner %>
  services: [docker:29-dind]<% only .NeedsDocker %>
  <% if or .Build .OnRunner %>needs<% else %>dependencies<% end %>: [limits<% .Suffix %>-install]<% only .Compiles %>
  rules: <% if .Compiles %>*rules<% else %>[{if: <% template "rule" . %>}]<% end %>
  environment: {name: plimsoll-test, action: prepare}<% only .InCluster %>
  interruptible: true
  variables:
    GIT_DEPTH: 0 # includes the target branch
    DOCKER_HOST: tcp://docker:2376<% only .NeedsDocker %>
    DOCKER_TLS_CERTDIR: /certs<% only .NeedsDocker %>
    DOCKER_TLS_VERIFY: "1"<% only .NeedsDocker %>
    DOCKER_CERT_PATH: /certs/client<% only .NeedsDocker %>
    BUILD: <% quote .Build %><% only .Build %>
    IMAGE: <% printf "%q" .Image %> # each build gets a tag<% only .Image %>
    CHECK: <% print ".plimsoll/plimsoll check" .Arguments | quote %>
  cache: {key: result<% .Suffix %>-$CI_MERGE_REQUEST_IID, paths: [plimsoll-report/], when: always, unprotect: true}
  script:
    - apk add --no-cache curl helm make # add what your build needs<% if .InCluster %>, and your log-in with OIDC<% end %><% only (not .OnRunner) %>
<%- if not .Compiles %>
    - &install |
      <% .Script "install.sh" 6 %>
<%- end %>
    - <% .Job %>
  artifacts: {when: always, paths: [plimsoll-report/], reports: {junit: plimsoll-report/junit.xml}}
limits<% .Suffix %>-publish: # gets GITLAB_TOKEN, which may write, so it uses no code and no cache of the merge request
  image: golang:1.27
  needs: [limits<% .Suffix %>]
  rules: [{if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID, when: always}]
  inherit: {default: [tags]}
  environment: {name: plimsoll-publish, action: prepare}
  variables: {<% if .IsCommitted %>GIT_DEPTH: 0<% else %>GIT_STRATEGY: empty<% end %>}
  allow_failure: true
  script:
    - if [ -z "$GITLAB_TOKEN" ]<% if .Compiles %> || [ -f plimsoll-report/skipped ]<% end %>; then exit 0; fi
    - git checkout -qf "$CI_MERGE_REQUEST_DIFF_BASE_SHA" # the target branch<% only .IsCommitted %>
    - *install
    - .plimsoll/plimsoll job comment
<%- if .OnRunner %>
limits<% .Suffix %>-baseline: # gets GITLAB_TOKEN too, and never runs for a merge request
  image: golang:1.27
  needs: [limits<% .Suffix %>]
  rules: [{if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH}]
  inherit: {default: [tags]}
  environment: {name: plimsoll-publish, action: prepare}
  script:
    - |
      REMOTE="${CI_PROJECT_URL%%://*}://plimsoll:$GITLAB_TOKEN@${CI_PROJECT_URL#*://}.git"
      <% .Script "baseline.sh" 6 %>
<%- end %>
<% define "rule" %>$CI_MERGE_REQUEST_IID
<%- if .InCluster %> && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID<% end %>
<%- if .OnRunner %> || $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH<% end %><% end %>

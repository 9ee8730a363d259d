# Load-tests the image and the manifests of each merge request, beside those of the target branch, and deploys nothing.
# One note has the verdict, and the diff to commit if the release needs higher values.
# Written by "plimsoll init --ci gitlab<% if .Kind %> --kind<% end %>"; see Plimsoll's docs/ci.md
<%- if .Kind %>
# The test runs in a kind cluster on the runner, which has to allow Docker-in-Docker, as those of GitLab.com do.
<%- else %>
# The runner has to reach the cluster's API server<% if .Pushes %>, and to allow Docker-in-Docker<% end %>.
<%- end %>
#
@STEPS@

@WORKFLOW@

.plimsoll@SUFFIX@:
  stage: test # if your pipeline has no such stage, name the one that follows your build
  image: @IMAGE@
  rules:
<%- if .Kind %>
    - if: $CI_MERGE_REQUEST_IID
<%- else %>
    # The code of a fork must not run in your cluster, even if a maintainer starts its pipeline in this project.
    - if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID
<%- end %>
  interruptible: true
  variables:
    GIT_DEPTH: 0 # the target branch is needed too
    @VARIABLES@

limits@SUFFIX@:
  extends: .plimsoll@SUFFIX@
  image: docker:28
<%- if or .Kind .Pushes %>
  services: [docker:28-dind]
<%- end %>
<%- if and .Cached (or .Kind .Pushes) %>
  needs: [limits@SUFFIX@-install]
<%- end %>
<%- if not .Kind %>
  environment: {name: plimsoll-test, action: prepare}
  # id_tokens: {OIDC_TOKEN: {aud: YOUR_CLOUD}} # for the log-in with OIDC below
<%- end %>
  timeout: 1h
  variables:
<%- if or .Kind .Pushes %>
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_TLS_VERIFY: "1"
    DOCKER_CERT_PATH: /certs/client
<%- end %>
    BUILD: @BUILD@ # builds $IMAGE<% if not .Kind %>, and pushes it<% end %>
    IMAGE: @APPLICATION_IMAGE@ # the image of the merge request; if empty, the one in the manifests is tested
    CONTAINER: @CONTAINER@ # the container that gets $IMAGE
    PLIMSOLL_IMAGE: @OWN_IMAGE@ # Plimsoll's own image, which sends the load; if empty, Plimsoll chooses one
  cache: # with this result, findings are accepted without a second test
    key: plimsoll-result@SUFFIX@-$CI_MERGE_REQUEST_IID
    paths: [.plimsoll-cache/result/]
    when: always
  script:
    - &plimsoll-changes |
      BEFORE=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
      @CHANGES@
    - |
      HEAD_COMMIT=${CI_MERGE_REQUEST_SOURCE_BRANCH_SHA:-$CI_COMMIT_SHA}
      LABELS=${CI_MERGE_REQUEST_LABELS:-}
      @LABELS@
      @VERDICT@
      if [ "$test" = false ]; then conclude; fi
      if has_label "$label" && grep -qsx 1 "$result/exit-code"; then
        cp -R "$result/." plimsoll-report
        conclude
      fi
    - if command -v apk >/dev/null; then apk add --no-cache curl go helm make; fi # add what your build needs
    - &plimsoll-install |
      rm -rf .plimsoll # of an earlier job, on a runner of your own
      mkdir .plimsoll
      @INSTALL@
<%- if not .Kind %>
    # YOUR CLOUD'S LOG-IN WITH OIDC GOES HERE, in place of the variables for the cluster and the registry.
    # Let its commands write ~/.kube/config.
    - |
      [ -s "$HOME/.kube/config" ] || : "${KUBECONFIG:?add the CI/CD variable KUBECONFIG, of the type File}"
<%- end %>
    - |
      @BUILDS@
    - |
      @TEST@
    - conclude
  artifacts:
    when: always
    expose_as: plimsoll report@SUFFIX@
    paths: [plimsoll-report/]
    reports:
      junit: .plimsoll/junit.xml
<%- if .Cached %>

# Only this job writes the cache of the program, because it runs none of your code.
limits@SUFFIX@-install:
  extends: .plimsoll@SUFFIX@
<%- if or .Kind .Pushes %>
  needs: []
<%- else %>
  stage: .pre # so that the test needs no "needs", and still follows your build
<%- end %>
  inherit: {default: [tags]}
  cache:
    key: plimsoll-program-$PLIMSOLL_VERSION
    paths: [.plimsoll-cache/program/]
  script:
    - *plimsoll-changes
    - if [ "$test" = false ]; then exit 0; fi
    - *plimsoll-install
  artifacts:
    paths: [.plimsoll-cache/program/]
    expire_in: 1 day
<%- end %>

# This job has the token, so it does not build or run your service.
limits@SUFFIX@-publish:
  extends: .plimsoll@SUFFIX@
  needs: [limits@SUFFIX@<% if .Cached %>, limits@SUFFIX@-install<% end %>]
  rules:
    - if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID
      when: always
  inherit: {default: [tags]}
  environment: {name: plimsoll-publish, action: prepare}
  variables:
    GIT_DEPTH: 1
  script:
    - |
      if [ -z "$GITLAB_TOKEN" ]; then echo "There is no GITLAB_TOKEN, so there is no note."; exit 0; fi
      find . -path './plimsoll-report*' -type l -delete # a link could lead to the token
<%- if .Cached %>
      if [ -f plimsoll-report/skipped ] && [ ! -d .plimsoll-cache/program ]; then exit 0; fi # not worth a build
<%- end %>
    - *plimsoll-install
    - |
      @COMMENT@
  allow_failure: true

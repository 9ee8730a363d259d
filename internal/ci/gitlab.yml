# Load-tests this service in every merge request, at the requests and limits in @FILE@, and says in one note what
# changed. Written by "plimsoll init --ci gitlab"; see Plimsoll's docs/ci-runner.md
#
# The runner must let the job write cgroups: in its config.toml, privileged = true for the Docker executor.
# For the note and the baseline, add the CI/CD variable GITLAB_TOKEN, a project access token with the scope api. Set its environment scope
# to plimsoll-publish, so that no job which builds your code gets it. The stage works without it.

@WORKFLOW@

limits@SUFFIX@:
  image: @IMAGE@
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH # measures the baseline anew
  variables:
    BUILD: @BUILD@ # builds what the command in @FILE@ starts
    @VARIABLES@
    GIT_DEPTH: 0 # the commit before the change is needed too
  before_script:
    - |
      rm -rf .plimsoll # of an earlier job, on a runner of your own
      mkdir .plimsoll
      @INSTALL@
  script:
    - |
      if [ -n "$GITLAB_TOKEN" ]; then echo "WARNING: your build can read GITLAB_TOKEN. Set its environment scope to plimsoll-publish."; fi
      BEFORE=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
      @CHECK@
      exit $code
  allow_failure:
    exit_codes: 3 # not measured: a warning. Delete these two lines to make it an error
  artifacts:
    when: always
    expose_as: plimsoll report@SUFFIX@
    paths: [plimsoll-report/]
    reports:
      junit: .plimsoll/junit.xml

# This job has the token, so it does not build or run your service.
limits@SUFFIX@-publish:
  image: @IMAGE@
  needs: [limits@SUFFIX@]
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" || $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: always
  inherit: {default: [tags]}
  environment: {name: plimsoll-publish, action: prepare}
  variables:
    @VARIABLES@
  script:
    - |
      if [ -z "$GITLAB_TOKEN" ]; then echo "There is no GITLAB_TOKEN: no note, and no baseline."; exit 0; fi
      find . -path './plimsoll-report*' -type l -delete # a link could lead to the token
      if [ -z "$CI_MERGE_REQUEST_IID" ]; then
        REMOTE="${CI_PROJECT_URL%%://*}://plimsoll:$GITLAB_TOKEN@${CI_PROJECT_URL#*://}.git"
        @BASELINE@
        exit 0
      fi
      rm -rf .plimsoll
      mkdir .plimsoll
      @INSTALL@
      .plimsoll/plimsoll comment plimsoll-report/comment.md
  allow_failure: true

# Load-tests this service in every merge request, at the requests and limits in scenarios.yaml, and says in one note what
# changed. Written by "plimsoll init --ci gitlab"; see https://github.com/plimsoll/plimsoll/blob/main/docs/ci.md
#
# The runner must let the job write cgroups: in its config.toml, privileged = true for the Docker executor.
# For the note, add the CI/CD variable GITLAB_TOKEN, a project or personal access token with the scope api. For the baseline, turn on
# Settings > CI/CD > Job token permissions > Allow Git push requests to the repository. The stage works without either.
limits:
  image: @IMAGE@
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH # measures the baseline anew
  variables:
    BUILD: @BUILD@ # builds what the command in scenarios.yaml starts
    @VARIABLES@
    GIT_DEPTH: 0 # the commit before the change is needed too
  before_script:
    - |
      rm -rf .plimsoll # of an earlier job, on a runner of your own
      mkdir .plimsoll
      @INSTALL@
  script:
    - |
      BEFORE=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
      @CHECK@
      exit $code
  after_script:
    - if [ -n "$CI_MERGE_REQUEST_IID" ] && [ -n "$GITLAB_TOKEN" ]; then .plimsoll/plimsoll comment .plimsoll/comment.md; fi
  allow_failure:
    exit_codes: 3 # not measured: a warning. Delete these two lines to make it an error
  artifacts:
    when: always
    expose_as: plimsoll report
    paths: [plimsoll-report/]
    reports:
      junit: .plimsoll/junit.xml

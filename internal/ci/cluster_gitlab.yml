# Load-tests the image and the manifests of each merge request in a cluster, beside those of the target branch, and
# deploys nothing. One note has the verdict, and the diff to commit if the release needs higher values.
# Written by "plimsoll init --ci gitlab"; see Plimsoll's docs/ci.md
#
# The runner needs:
# - the CI/CD variable KUBECONFIG, of the type File and with the environment scope plimsoll-test: a kubeconfig with the
#   role "edit" in the namespace of the test, best in a staging cluster
# - a network path to that cluster's API server
# - IMAGE in a registry that the cluster pulls from: let BUILD push it, or add your build job under "needs"
# - Plimsoll's own image in such a registry, of the version below: "plimsoll image --push REGISTRY/plimsoll" makes it
# - helm, if the manifests are a chart
# The repository needs the scenario file @FILE@, with the service's real traffic.
# For the note, add the CI/CD variable GITLAB_TOKEN with the environment scope plimsoll-publish: an access token with
# the role Developer and the scope api.

@WORKFLOW@

.plimsoll@SUFFIX@:
  stage: test # if your pipeline has no such stage, name the one that follows your build
  image: @IMAGE@
  variables:
    @VARIABLES@
  before_script:
    - |
      rm -rf .plimsoll # of an earlier job, on a runner of your own
      mkdir .plimsoll
      @INSTALL@

limits@SUFFIX@:
  extends: .plimsoll@SUFFIX@
  rules:
    # The code of a fork must not run in your cluster, even if a maintainer starts its pipeline in this project.
    - if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID
  environment: {name: plimsoll-test, action: prepare}
  interruptible: true
  timeout: 1h
  variables:
    GIT_DEPTH: 0 # the target branch is needed too
    BUILD: @BUILD@ # builds and pushes $IMAGE
    IMAGE: @APPLICATION_IMAGE@ # the image of the merge request; if empty, the one in the manifests is tested
    CONTAINER: @CONTAINER@ # the container that gets $IMAGE
    PLIMSOLL_IMAGE: @OWN_IMAGE@ # Plimsoll's own image, which sends the load; if empty, that of the release
  script:
    - |
      BEFORE=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
      @BUILDS@
    - |
      : "${KUBECONFIG:?add the CI/CD variable KUBECONFIG, of the type File}"
      @TEST@
  artifacts:
    when: always
    expose_as: plimsoll report@SUFFIX@
    paths: [plimsoll-report/]
    reports:
      junit: .plimsoll/junit.xml

# This job has the token, so it does not build or run your service.
limits@SUFFIX@-publish:
  extends: .plimsoll@SUFFIX@
  needs: [limits@SUFFIX@]
  rules:
    - if: $CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID
      when: always
  inherit: {default: [tags]}
  environment: {name: plimsoll-publish, action: prepare}
  script:
    - |
      if [ -z "$GITLAB_TOKEN" ]; then echo "There is no GITLAB_TOKEN, so there is no note."; exit 0; fi
      find . -path './plimsoll-report*' -type l -delete # a link could lead to the token
      .plimsoll/plimsoll comment plimsoll-report/comment.md
  allow_failure: true

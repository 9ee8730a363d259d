# Load-tests the image and the manifests of each merge request in a kind cluster on the runner, beside those of the
# target branch. It needs no secret, so it also tests forks.
# Written by "plimsoll init --ci gitlab --kind"; see Plimsoll's docs/ci.md
#
# The CPU figures of a runner do not transfer to your nodes. Find CPU values in your own cluster.
# The cluster is empty: the test has to bring its databases (--with), and the nodes pull only public images.
# $IMAGE is in no registry, so its container must not have "imagePullPolicy: Always".
#
# The runner has to allow Docker-in-Docker, as those of GitLab.com do.
# The repository needs the scenario file @FILE@, with the service's real traffic.
# The result is among the job's artifacts. For a note too, add the CI/CD variable GITLAB_TOKEN with the environment
# scope plimsoll-publish: an access token with the role Developer and the scope api.

@WORKFLOW@

.plimsoll@SUFFIX@:
  stage: test
  image: @IMAGE@
  variables:
    @VARIABLES@
  before_script:
    - &plimsoll-install |
      rm -rf .plimsoll # of an earlier job, on a runner of your own
      mkdir .plimsoll
      @INSTALL@

limits@SUFFIX@:
  extends: .plimsoll@SUFFIX@
  image: docker:28
  services: [docker:28-dind]
  rules:
    - if: $CI_MERGE_REQUEST_IID
  interruptible: true
  timeout: 1h
  variables:
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_TLS_VERIFY: "1"
    DOCKER_CERT_PATH: /certs/client
    GIT_DEPTH: 0 # the target branch is needed too
    BUILD: @BUILD@ # builds $IMAGE on the runner
    IMAGE: @APPLICATION_IMAGE@ # the image of the merge request; if empty, the one in the manifests is tested
    CONTAINER: @CONTAINER@ # the container that gets $IMAGE
    PLIMSOLL_IMAGE: @OWN_IMAGE@ # Plimsoll's own image; if empty, Plimsoll loads its image into kind
  before_script:
    - apk add --no-cache curl git go helm make # add what your build needs
    - *plimsoll-install
  script:
    - |
      BEFORE=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
      @BUILDS@
    - |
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

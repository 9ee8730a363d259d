# Every week: verifies the last change of requests and limits, scans the cluster, and opens one merge request.
# It only reads the cluster. Written by "plimsoll init --ci gitlab --weekly"; see Plimsoll's docs/weekly.md
#
# A schedule starts every job of its branch, also those that deploy. So do not add this job to your pipeline:
# 1. Commit this file as .gitlab-ci.yml to a protected branch of its own, which you never merge:
#      git switch --orphan plimsoll-weekly
# 2. Add a weekly pipeline schedule for that branch, with "Plimsoll" in its description.
# 3. Add two protected CI/CD variables with the environment scope plimsoll-weekly: PLIMSOLL_KUBECONFIG, and GITLAB_TOKEN,
#    a project access token with the role Developer and the scope api. On GitLab.com, such a token needs Premium;
#    without that, use the personal access token of a user who has that role.
# The job works on your default branch. It needs GitLab 17.8. For charts, the image needs helm too.
weekly-sizes:
  image: golang:1.27
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_PIPELINE_SCHEDULE_DESCRIPTION =~ /plimsoll/i
  resource_group: weekly-sizes
  inherit: {default: [tags]}
  environment: {name: plimsoll-weekly, action: prepare}
  variables:
    <% .Script "weekly.yml" 4 %>
    GIT_DEPTH: 0 # the history has what was tested and reverted
    GIT_STRATEGY: clone
  script:
    - |
      git fetch --quiet origin HEAD
      git checkout --quiet --detach FETCH_HEAD
      <% .Script "install.sh" 6 %>
    - |
      # Git asks for the token, so that no file holds it.
      git remote set-url origin "${CI_PROJECT_URL%%://*}://plimsoll@${CI_PROJECT_URL#*://}.git"
      git config --replace-all credential.helper ''
      git config --add credential.helper '!f() { echo "password=$GITLAB_TOKEN"; }; f'
      exec .plimsoll/plimsoll job weekly
  artifacts: {when: always, paths: [plimsoll-report/]}

# A stage before production: loads the workload at the requests and limits of its scenario file and compares it with a
# committed baseline. Pipelines include it by this path and extend .plimsoll-check; for a new one, run
# "plimsoll init --ci gitlab".
.plimsoll-check:
  variables:
    PLIMSOLL_FILE: scenarios.yaml
    # The report.json of an earlier check. Where there is no such file yet, this run makes one.
    PLIMSOLL_BASELINE: plimsoll-baseline.json
    # Findings that fail the stage besides errors, such as too-large.
    PLIMSOLL_FAIL_ON: ""
    PLIMSOLL_MAX_TIME: 10m
    PLIMSOLL_VERSION: latest
  before_script:
    - command -v plimsoll >/dev/null || { go install "github.com/plimsoll/plimsoll/cmd/plimsoll@$PLIMSOLL_VERSION" && export PATH="$PATH:$(go env GOPATH)/bin"; }
  script:
    - set -- check --file "$PLIMSOLL_FILE" --max-time "$PLIMSOLL_MAX_TIME" --report-dir plimsoll-report
    - set -- "$@" --output junit=plimsoll-report/junit.xml --output openmetrics=plimsoll-report/metrics.txt
    - set -- "$@" --output load-performance=plimsoll-report/load.json --output annotations=plimsoll-report/annotations.json
    - if [ -f "$PLIMSOLL_BASELINE" ]; then set -- "$@" --baseline "$PLIMSOLL_BASELINE"; else echo "no baseline was compared with; commit plimsoll-report/report.json as the next one"; fi
    - if [ -n "$PLIMSOLL_FAIL_ON" ]; then set -- "$@" --fail-on "$PLIMSOLL_FAIL_ON"; fi
    - plimsoll "$@"
  # The stage could not measure: warn instead of blocking the deploy. Leave this out to block.
  allow_failure:
    exit_codes: 3
  artifacts:
    when: always
    expose_as: plimsoll report
    paths:
      - plimsoll-report/
    reports:
      junit: plimsoll-report/junit.xml
      metrics: plimsoll-report/metrics.txt
      load_performance: plimsoll-report/load.json
      annotations: plimsoll-report/annotations.json

# A stage before production: loads the workload at the requests and limits of its scenario file and compares it with a
# committed baseline. Workflows use it by this path; for a new one, run "plimsoll init --ci github".
name: Plimsoll check
description: Do the requests and limits still hold under load, and did anything get worse than the baseline?
inputs:
  file:
    description: The scenario file.
    default: scenarios.yaml
  baseline:
    description: The report.json of an earlier check. Where there is no such file yet, this run makes one.
    default: plimsoll-baseline.json
  fail-on:
    description: Findings that fail the stage besides errors, such as too-large.
    default: ""
  max-time:
    description: Time for all trials together.
    default: 10m
  report-dir:
    description: Where report.html, report.json and junit.xml are written.
    default: plimsoll-report
  version:
    description: The version of Plimsoll that is installed where none is on the PATH; needs Go.
    default: latest
runs:
  using: composite
  steps:
    - name: Install Plimsoll
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
      run: |
        if ! command -v plimsoll >/dev/null; then
          go install "github.com/plimsoll/plimsoll/cmd/plimsoll@$VERSION"
          echo "$(go env GOPATH)/bin" >> "$GITHUB_PATH"
        fi
    - name: Check
      shell: bash
      env:
        FILE: ${{ inputs.file }}
        BASELINE: ${{ inputs.baseline }}
        FAIL_ON: ${{ inputs.fail-on }}
        MAX_TIME: ${{ inputs.max-time }}
        REPORT_DIR: ${{ inputs.report-dir }}
      run: |
        args=(check --file "$FILE" --max-time "$MAX_TIME" --report-dir "$REPORT_DIR" --output "junit=$REPORT_DIR/junit.xml")
        if [ -f "$BASELINE" ]; then
          args+=(--baseline "$BASELINE")
        else
          echo "::warning title=plimsoll::no baseline was compared with; commit $REPORT_DIR/report.json as the next one"
        fi
        if [ -n "$FAIL_ON" ]; then args+=(--fail-on "$FAIL_ON"); fi
        plimsoll "${args[@]}"
    - name: Keep the reports
      if: always()
      uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
      with:
        name: plimsoll-report
        path: ${{ inputs.report-dir }}

#!/bin/bash
# picture.sh REPORT.html: photographs the top of a report for README, whose example is a run of "make stall".
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
test/need.sh chromium chromium
REPORT_PAGE=$(realpath "$1") REPORT_SCREENSHOTS=$work go test -count=1 -run TestScreenshots ./reports
cp "$work"/answer*.png docs/images

#!/bin/bash
# Runs the linters and type checkers of these services that `make lint` does not run for all of test/oracle.
# As there, a missing program is an error only in CI.
set -euo pipefail
services=test/oracle/pulls/services
work=.cache/lint/pulls
mkdir -p $work

# has installs a program as test/need.sh does, and reports whether the program is there.
has() {
  if test/need.sh "$@"; then return 0; fi
  if [ "${CI:-}" = true ]; then exit 1; fi
  return 1
}

if has npx npm; then
  npx --yes --loglevel=error eslint@8.57.1 -c test/oracle/starters/.eslintrc.json $services/nodejs
  cp $services/nodejs/{package.json,server.js} $work
  npm install --prefix $work --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error >/dev/null
  (cd $work && npx tsc --allowJs --checkJs --noEmit --strict --skipLibCheck --target es2022 --module node16 server.js)
fi
if has /usr/bin/mypy mypy && has /usr/bin/flask python3-flask; then
  /usr/bin/mypy --strict --no-error-summary --cache-dir $work/mypy $services/python/stock.py
fi
if has javac default-jdk-headless; then
  javac -Xlint:all -Werror -d $work $services/java/Stock.java
fi

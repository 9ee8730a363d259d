#!/bin/bash
# Runs the linters and type checkers of these services that `make lint` does not run for all of test/oracle.
# As there, a missing program is an error only in CI.
set -euo pipefail
services=test/oracle/pulls/services
work=.cache/lint/pulls
mkdir -p $work

# installs runs a script that installs something, and reports whether it did.
installs() {
  if "$@"; then return 0; fi
  if [ "${CI:-}" = true ]; then exit 1; fi
  return 1
}

# has installs a program as test/need.sh does, and reports whether the program is there.
has() {
  installs test/need.sh "$@"
}

if has /usr/bin/mypy mypy && has /usr/bin/flask python3-flask; then
  /usr/bin/mypy --strict --no-error-summary --cache-dir $work/mypy $services/python/stock.py
fi
if has /usr/bin/mypy mypy && installs $services/fastapi/install.sh; then
  /usr/bin/mypy --strict --no-error-summary --cache-dir $work/mypy $services/fastapi/shop.py
fi
if has javac default-jdk-headless; then
  javac -Xlint:all -Werror -d $work $services/java/*.java
fi
if installs $services/tomcat/install.sh; then
  javac -Xlint:all -Werror -cp '.cache/oracle/stock-tomcat/lib/*' -d $work $services/tomcat/Shop.java
fi
if has rubocop rubocop; then
  rubocop --lint --disable-pending-cops --format quiet $services/ruby/config.ru $services/ruby/reported.rb
fi
if has php php-cli; then
  for file in "$services"/php/*.php; do php -l "$file"; done
fi
if has phpcs php-codesniffer; then
  phpcs -q --standard=PSR12 --extensions=php $services/php
fi
# These two check their types as they compile, and .NET takes each warning for an error.
if has npm npm; then
  $services/nextjs/install.sh
fi
if installs test/oracle/services/conda-install.sh .cache/oracle/dotnet-sdk dotnet-sdk=10 dotnet-aspnetcore=10; then
  $services/dotnet/install.sh
fi

#!/bin/sh
# Installs Puma, Sinatra and Active Support for this machine's Ruby.
set -eu
test/need.sh /usr/bin/puma puma
/usr/bin/ruby -e 'gem "sinatra"; gem "activesupport"' 2>/dev/null ||
  test/need.sh ruby-sinatra ruby-sinatra ruby-activesupport

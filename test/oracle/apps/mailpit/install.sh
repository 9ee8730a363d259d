#!/bin/bash
# Also makes the database that start.sh copies: 300 messages with 5 tags.
set -euo pipefail
own=.cache/oracle/app-mailpit
test/oracle/services/conda-install.sh $own mailpit=1.30.1
if [ -d $own/data ]; then exit 0; fi
rm -rf $own/data.new
mkdir $own/data.new
work=$(mktemp -d)
$own/bin/mailpit --database $own/data.new/mailpit.db --listen "unix:$work/http:600" --smtp "unix:$work/smtp:600" \
  --disable-version-check >/dev/null &
trap 'kill $!; wait; rm -rf "$work"' EXIT
call() { curl -fsS --noproxy '*' -o /dev/null --unix-socket "$work/$1" "${@:2}"; }
call http http://localhost/readyz --retry 30 --retry-delay 1 --retry-all-errors 2>/dev/null
for i in {1..300}; do
  reader=reader$((i % 20 + 1))@example.test
  {
    printf '%s\r\n' 'From: shop@example.test' "To: $reader" "Subject: Order $i is on its way" \
      "X-Tags: pier-$((i % 5 + 1))" 'Content-Type: text/html' ''
    printf "<p style=\"margin: 1em\">Crane $i lifts <em>your box %d</em>.</p>\r\n" {1..30}
  } >"$work/message"
  call smtp smtp://localhost --mail-from shop@example.test --mail-rcpt "$reader" --upload-file "$work/message"
done
mv $own/data.new $own/data

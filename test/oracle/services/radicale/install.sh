#!/bin/sh
# Also makes a calendar, in the files that Radicale keeps: an event on every fifth day of 2026, and some of them repeat.
set -eu
[ -d /usr/lib/python3/dist-packages/radicale ] || test/oracle/services/quiet-install.sh radicale python3-radicale
test/need.sh gunicorn gunicorn
test/need.sh xz xz-utils
data=.cache/oracle/radicale
if [ -d "$data" ]; then exit 0; fi
trap 'rm -rf "$data.new"' EXIT
calendar="$data.new/collection-root/anna/work"
mkdir -p "$calendar"
echo '{"tag": "VCALENDAR", "D:displayname": "Work"}' >"$calendar/.Radicale.props"
awk -v folder="$calendar" 'BEGIN {
  for (i = 0; i < 73; i++) {
    date = strftime("%Y%m%d", 1767268800 + i * 5 * 86400) # from noon on 1 January, UTC
    file = folder "/event-" i ".ics"
    printf "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//oracle//EN\r\nBEGIN:VEVENT\r\nUID:event-%d\r\n", i >file
    printf "DTSTAMP:20260101T000000Z\r\nDTSTART:%sT090000Z\r\nDTEND:%sT100000Z\r\nSUMMARY:Meeting %d\r\n", date, date, i >file
    if (i % 7 == 0) printf "RRULE:FREQ=WEEKLY;COUNT=10\r\n" >file
    printf "END:VEVENT\r\nEND:VCALENDAR\r\n" >file
    close(file)
  }
}'
# This reads every event, and keeps what it has read in the folder's cache.
/usr/bin/python3 -m radicale --config '' --storage-filesystem-folder "$data.new" --verify-storage
mv "$data.new" "$data"

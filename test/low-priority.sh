#!/bin/bash
# low-priority.sh COMMAND...: runs the command with only the CPU that other work leaves. Linux may share the CPU evenly
# between sessions before it looks at nice values (autogroups), and a workload under test is in none of them. So the
# command gets a session of its own with the lowest share. That session ends when the process $PARENT has ended.
set -uo pipefail
if [ ! -w /proc/self/autogroup ] || ! command -v setsid >/dev/null; then exec nice -n 19 "$@"; fi

# The kernel accepts one such change from ordinary users in a tenth of a second.
# shellcheck disable=SC2016 # the inner shell expands the arguments
setsid bash -c 'for _ in 1 2 3 4 5; do echo 19 2>/dev/null >/proc/self/autogroup && break; sleep 0.2; done
  exec nice -n 19 "$@"' - "$@" &
session=$!

# Ctrl-C does not reach another session.
while kill -0 "$session" 2>/dev/null; do
  if ! kill -0 "${PARENT:-$PPID}" 2>/dev/null; then kill -- "-$session"; fi
  sleep 0.5
done
wait "$session"

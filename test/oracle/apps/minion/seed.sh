#!/bin/sh
# The tables, and 200 jobs that wait for a worker.
set -eu
# shellcheck disable=SC2016 # the variable is Perl's
kubectl -n "${NAMESPACE:-apps}" exec deploy/minion -- perl admin.pl eval \
  'app->minion->enqueue(lift => [{crane => $_, load => "cargo " x 10}]) for 1 .. 200'

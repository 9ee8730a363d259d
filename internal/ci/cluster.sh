set -- "$@" --yes --file "${traffic:?}"
# Only the hosts that the target branch accepts count, unless a maintainer has added the label.
set -- "$@" --target-branch "$BEFORE" --labels "$LABELS" --hosts-label "${hosts_label:?}"
if [ -n "$IMAGE" ]; then set -- "$@" --set-image "$CONTAINER=$IMAGE"; fi
if [ -n "$PLIMSOLL_IMAGE" ]; then set -- "$@" --image "$PLIMSOLL_IMAGE"; fi
if [ -f .plimsoll/before ]; then set -- "$@" --before "$(cat .plimsoll/before)"; fi
if [ -f .plimsoll/before-image ]; then set -- "$@" --before-image "$CONTAINER=$(cat .plimsoll/before-image)"; fi
# A cancelled job signals only this shell, which passes the signal on. Plimsoll then stops the load and cleans up.
trap 'trap "" INT TERM; kill $! || true; wait $! || true; exit 130' INT TERM
.plimsoll/plimsoll check "$@" --diff plimsoll-report/values.diff \
  -o "comment=${comment:?}" -o junit=.plimsoll/junit.xml &
code=0
wait $! || code=$?
trap - INT TERM
echo "$code" >plimsoll-report/exit-code

set -- "$@" --yes --file "${traffic:?}"
if [ -n "$IMAGE" ]; then set -- "$@" --set-image "$CONTAINER=$IMAGE"; fi
if [ -n "$PLIMSOLL_IMAGE" ]; then set -- "$@" --image "$PLIMSOLL_IMAGE"; fi
if [ -f .plimsoll/before ]; then set -- "$@" --before "$(cat .plimsoll/before)"; fi
if [ -f .plimsoll/before-image ]; then set -- "$@" --before-image "$CONTAINER=$(cat .plimsoll/before-image)"; fi
mkdir -p plimsoll-report # the next job gets this folder
comment=plimsoll-report/comment.md
rm -f "$comment" plimsoll-report/values.diff
if [ ! -f "$traffic" ] || grep -q '^ *assumed:' "$traffic"; then
  echo "$traffic has no real traffic yet. Set its paths and its peak rate, and commit it." | tee "$comment"
  exit 2
fi
.plimsoll/plimsoll check "$@" --diff plimsoll-report/values.diff -o "comment=$comment" -o junit=.plimsoll/junit.xml

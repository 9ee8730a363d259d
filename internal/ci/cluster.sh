set -- "$@" --yes --file "${traffic:?}"
if [ -n "$IMAGE" ]; then set -- "$@" --set-image "$CONTAINER=$IMAGE"; fi
if [ -n "$PLIMSOLL_IMAGE" ]; then set -- "$@" --image "$PLIMSOLL_IMAGE"; fi
mkdir -p plimsoll-report # the next job gets this folder
comment=plimsoll-report/comment.md
rm -f "$comment"
if [ ! -f "$traffic" ] || grep -q '^ *assumed:' "$traffic"; then
  echo "$traffic has no real traffic yet. Set its paths and its peak rate, and commit it." | tee "$comment"
  exit 2
fi
code=0
.plimsoll/plimsoll check "$@" -o "markdown=$comment" -o junit=.plimsoll/junit.xml || code=$?
# 1: the release does not fit. 3: the check can't tell. In both cases, search for values that fit.
if [ $code != 1 ] && [ $code != 3 ]; then exit $code; fi
searched=0
rm -f .plimsoll/search.md
.plimsoll/plimsoll tune "$@" --raise-only -o markdown=.plimsoll/search.md || searched=$?
if [ $searched != 0 ]; then
  if [ -f .plimsoll/search.md ]; then { echo; cat .plimsoll/search.md; } >>"$comment"; fi
  exit $searched
fi
.plimsoll/plimsoll apply --to "${manifests:?}" --dry-run >plimsoll-report/values.diff
if [ ! -s plimsoll-report/values.diff ]; then # the longer test has confirmed today's values
  cp .plimsoll/search.md "$comment"
  exit 0
fi
{
  printf '## This release does not fit its requests and limits\n\n'
  printf 'It passed the load test with the values below. Commit them, and the job turns green.\n\n'
  echo '````diff'
  cat plimsoll-report/values.diff
  echo '````'
  echo
  cat .plimsoll/search.md
} >"$comment"
exit 1

# Root may write the cgroup that limits the service.
sudo=
if [ "$(id -u)" != 0 ] && command -v sudo >/dev/null; then sudo='sudo -E'; fi
check() {
  $sudo env "PATH=$PATH" "$PWD/.plimsoll/plimsoll" check --yes --file "$traffic" -o junit=.plimsoll/junit.xml "$@"
}
if [ -n "$BEFORE" ]; then
  git worktree add -q -f --detach .plimsoll/before "$BEFORE"
  submodules .plimsoll/before
  (cd .plimsoll/before && sh -ec "$BUILD") || echo "The commit before the change can't be built."
fi
submodules .
sh -ec "$BUILD" # last, so that whatever a build installs is today's
code=0
mkdir -p plimsoll-report # the next job gets this folder
rm -f plimsoll-report/comment.md plimsoll-report/baseline.json
if [ -n "$BEFORE" ]; then
  # A change: compare it with the baseline. If that is of another kind of machine, or says "worse", Plimsoll measures the
  # commit before the change on this machine too, and compares with that.
  git fetch -q --depth 1 origin plimsoll-baseline@SUFFIX@ &&
    git show FETCH_HEAD:baseline.json >.plimsoll/baseline.json || echo "There is no baseline yet."
  # If there was no file yet, or a broken one, today's serves both versions.
  set -- --baseline .plimsoll/baseline.json --before ".plimsoll/before/$traffic"
  usable() { .plimsoll/plimsoll validate ".plimsoll/before/$traffic" >/dev/null 2>&1; }
  # It may need files that the commit before the change does not have.
  usable || { cp "$traffic" ".plimsoll/before/$traffic" && usable; } || set --
  check "$@" --target-branch "$BEFORE" -o comment=plimsoll-report/comment.md || code=$?
else
  # The default branch: measure a new baseline.
  check -o json=.plimsoll/baseline.json || code=$?
  if [ $code = 0 ]; then cp .plimsoll/baseline.json plimsoll-report; fi
fi
test -z "$sudo" || sudo chown -R "$(id -u)" . # what root wrote

# The target branch is checked out in the runner's temporary folder, so that it is in no build context.
before=${RUNNER_TEMP:-$PWD.tmp}/plimsoll-before
rm -rf "$before" .plimsoll/before .plimsoll/before-image
if [ -n "$BEFORE" ]; then
  commit=$(git rev-parse --verify "$BEFORE^{commit}")
  git worktree add -q -f --detach "$before" "$commit"
  printf '%s\n' "$before" >.plimsoll/before
  # The prefix keeps this build from replacing an image that you have released under the tag of that commit.
  old_image=${IMAGE%:*}:before-$commit
  if [ "$BUILD" = true ] || [ "${IMAGE##*:}" != "${GITHUB_SHA:-$CI_COMMIT_SHA}" ]; then
    echo "This job builds no image for each commit, so it builds none of the target branch."
  elif (cd "$before" && IMAGE=$old_image GITHUB_WORKSPACE=$before CI_PROJECT_DIR=$before sh -ec "$BUILD"); then
    printf '%s\n' "$old_image" >.plimsoll/before-image
  else
    echo "The target branch can't be built, so the version before is the deployed one, if there is one."
  fi
fi
sh -ec "$BUILD" # last, so that whatever a build installs is that of this change

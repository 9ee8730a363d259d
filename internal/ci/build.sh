# The target branch is checked out in the runner's temporary folder, so that it is in no build context.
before=${RUNNER_TEMP:-$PWD.tmp}/plimsoll-before
rm -rf "$before" .plimsoll/before .plimsoll/before-image .plimsoll/image
# Each build gets a tag of its own, because a registry may refuse to replace a tag, and a node may have cached it.
unique=$(od -An -N4 -tx4 /dev/urandom | tr -d ' ')
repository=
if [ "$BUILD" != true ] && [ "${IMAGE##*:}" = "${GITHUB_SHA:-$CI_COMMIT_SHA}" ]; then
  repository=${IMAGE%:*}
  IMAGE=$IMAGE-$unique
  printf '%s\n' "$IMAGE" >.plimsoll/image
fi
if [ -n "$BEFORE" ]; then
  commit=$(git rev-parse --verify "$BEFORE^{commit}")
  git worktree add -q -f --detach "$before" "$commit"
  submodules "$before"
  printf '%s\n' "$before" >.plimsoll/before
  old_image=$repository:before-$commit-$unique
  if [ -z "$repository" ]; then
    echo "This job builds no image for each commit, so it builds none of the target branch."
  elif (cd "$before" && IMAGE=$old_image GITHUB_WORKSPACE=$before CI_PROJECT_DIR=$before sh -ec "$BUILD"); then
    printf '%s\n' "$old_image" >.plimsoll/before-image
  else
    echo "The target branch can't be built, so the base version is the deployed one, if there is one."
  fi
fi
submodules .
sh -ec "$BUILD" # last, so that whatever a build installs is that of this change

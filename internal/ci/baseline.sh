if [ -f plimsoll-report/baseline.json ]; then
  tree=$(printf '100644 blob %s\tbaseline.json\n' "$(git hash-object -w plimsoll-report/baseline.json)" | git mktree)
  commit=$(git -c user.name=plimsoll -c user.email=plimsoll@localhost commit-tree -m "Baseline of $(git rev-parse HEAD)" "$tree")
  git push -qf "$REMOTE" "$commit:refs/heads/plimsoll-baseline@SUFFIX@" ||
    echo "The baseline can't be pushed: this job may not write to the repository."
fi

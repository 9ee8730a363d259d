if [ ! -f plimsoll-report/baseline.json ] || [ -L plimsoll-report/baseline.json ]; then exit 0; fi
tree=$(printf '100644 blob %s\tbaseline.json\n' "$(git hash-object -w plimsoll-report/baseline.json)" | git mktree)
commit=$(git -c user.name=plimsoll -c user.email=plimsoll@localhost commit-tree -m "Baseline" "$tree")
git push -qf "${REMOTE:-origin}" "$commit:refs/heads/<% .BaselineBranch %>" || echo "This job may not push."

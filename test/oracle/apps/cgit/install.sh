#!/bin/bash
# Also makes three repositories, each with 20 files and 200 commits.
set -euo pipefail
own=.cache/oracle/app-cgit
test/need.sh git git
test/oracle/services/quiet-install.sh apache2 apache2
test/oracle/apps/unpack.sh $own cgit liblua5.1-0
if [ -d $own/git ]; then exit 0; fi
rm -rf $own/git.new
for name in shop docs-site tools; do
  git init -q --bare -b main $own/git.new/$name
  echo "The harbour's $name" >$own/git.new/$name/description
  git -C $own/git.new/$name config gitweb.owner Anna
  awk 'BEGIN {
    for (i = 1; i <= 200; i++) {
      n = i % 20 + 1
      for (j = 1; j <= 10; j++) text[n] = text[n] sprintf("def lift_%d_%d(load):\n    return load * %d\n\n", i, j, j)
      printf "commit refs/heads/main\ncommitter Anna <anna@example.test> %d +0000\n", 1767225600 + 3600 * i
      printf "data <<END\nLift load %d\nEND\nM 644 inline src/crane%d.py\ndata <<END\n%sEND\n", i, n, text[n]
      if (i % 40 == 0) printf "reset refs/tags/v%d\nfrom refs/heads/main\n", i / 40
    }
  }' | git -C $own/git.new/$name fast-import --quiet
done
mv $own/git.new $own/git

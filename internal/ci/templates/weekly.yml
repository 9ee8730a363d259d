MANIFESTS: . # the folder from which this cluster is deployed
MAX_CHANGES: 20 # workloads in one week, those that matter most; 0: all
BRANCH_PREFIX: "plimsoll<% with .Namespace %>/<% . %><% end %>" # each cluster needs its own
VERIFY: <% print ".plimsoll/plimsoll verify" (and .Namespace " --all") .Arguments | quote %>
SCAN: <% print ".plimsoll/plimsoll scan" .Arguments " --before-apply" | quote %>
APPLY: >-
  .plimsoll/plimsoll apply plimsoll-report/scan/latest --to "$MANIFESTS" --allow untested
  --pull-request --branch-prefix "$BRANCH_PREFIX" --max-changes "$MAX_CHANGES"

if [ -n "$PLIMSOLL_KUBECONFIG" ]; then
  KUBECONFIG=$(mktemp)
  export KUBECONFIG
  trap 'rm -f "$KUBECONFIG"' EXIT
  printf '%s\n' "$PLIMSOLL_KUBECONFIG" >"$KUBECONFIG"
elif [ -z "$KUBECONFIG" ] && [ ! -s "$HOME/.kube/config" ]; then
  echo "Set the secret PLIMSOLL_KUBECONFIG to a kubeconfig that may read the cluster."
  exit 2
fi
git config user.name Plimsoll
git config user.email plimsoll@localhost
# Each command runs, whatever the one before has found. After a scan that failed, apply changes nothing.
failed=
.plimsoll/plimsoll verify @VERIFY@ || [ $? = 3 ] || failed=" verify" # 3: too early to tell, or not known
.plimsoll/plimsoll scan @SCAN@ --before-apply || failed="$failed scan"
.plimsoll/plimsoll apply plimsoll-report/scan/latest --to "$MANIFESTS" --allow untested \
  --pull-request --branch-prefix "$BRANCH_PREFIX" --max-changes "$MAX_CHANGES" || failed="$failed apply"
if [ -n "$failed" ]; then
  echo "Read the output of:$failed"
  case $failed in *apply) echo "Add the flags that apply names to its line in this pipeline. --to is MANIFESTS there." ;; esac
  exit 1
fi

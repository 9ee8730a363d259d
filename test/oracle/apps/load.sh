# shellcheck shell=bash
# load FOLDER NAMESPACE gives the node the image localhost/app-NAME:1, where NAME is the end of FOLDER. A second tag
# tells from which files it was made. Call it at the top of the repository, after cluster.sh and "set -euo pipefail".
load() ( # a subshell, so that the caller keeps its trap and its variables
  local folder=$1 namespace=$2 name=${1##*/} image sources layer
  image=localhost/app-$name
  sources=$(cat test/oracle/pods/image.sh "$folder"/* | sha256sum | cut -c-12)
  if [ -n "$(ctr images list --quiet "name==$image:$sources")" ]; then return; fi
  echo "making $image"
  parts=$(mktemp -d)
  trap 'rm -rf "$parts"' EXIT
  "$folder/install.sh"
  test/oracle/pods/image.sh "app-$name" "$parts/layer.tar" "$folder"
  layer=$(sha256sum <"$parts/layer.tar" | cut -c-64)
  jq -n --arg architecture "$(go env GOARCH)" --arg layer "sha256:$layer" --arg folder "/$folder" '{
    os: "linux", $architecture, rootfs: {type: "layers", diff_ids: [$layer]},
    config: {User: "1000:1000", Env: ["PATH=/usr/bin:/bin"], WorkingDir: $folder, Cmd: ["./start.sh"]}
  }' >"$parts/config.json"
  jq -n '[{Config: "config.json", Layers: ["layer.tar"], RepoTags: $ARGS.positional}]' \
    --args "$image:1" "$image:$sources" >"$parts/manifest.json"
  tar -C "$parts" -c manifest.json config.json layer.tar | ctr images import --local - >/dev/null
  kubectl -n "$namespace" delete pods -l "app=$name" --ignore-not-found # they run the earlier image
)

#!/bin/bash
# Also makes the storage that start.sh copies: 10 repositories with 3 tags each, which share two layers.
set -euo pipefail
own=.cache/oracle/app-docker-registry
test/oracle/apps/unpack.sh $own docker-registry
if [ -d $own/data ]; then exit 0; fi
rm -rf $own/data.new
work=$(mktemp -d)
REGISTRY_HTTP_NET=unix REGISTRY_HTTP_ADDR=$work/socket REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY=$PWD/$own/data.new \
  $own/usr/bin/docker-registry serve test/oracle/apps/docker-registry/config.yml &>/dev/null &
trap 'kill $!; wait; rm -rf "$work"' EXIT
api() { curl -fsS --noproxy '*' -o /dev/null --unix-socket "$work/socket" "$@"; }
api http://localhost/v2/ --retry 30 --retry-delay 1 --retry-all-errors 2>/dev/null

# push uploads a file to the repository, and prints its descriptor.
push() {
  local digest address
  digest=sha256:$(sha256sum <"$work/$1" | cut -c-64)
  address=$(api -X POST -w '%header{location}' "$repository/blobs/uploads/")
  api -X PUT -H 'Content-Type: application/octet-stream' --data-binary "@$work/$1" "$address&digest=$digest"
  printf '{"mediaType": "application/vnd.docker.%s", "size": %d, "digest": "%s"}' "$2" "$(wc -c <"$work/$1")" "$digest"
}

# The layers are not real archives: the registry never opens them, and the catalog needs digests that stay the same.
seq 500000 >"$work/base"
seq 20000 >"$work/top"
type=application/vnd.docker.distribution.manifest.v2+json
for i in {1..10}; do
  repository=http://localhost/v2/harbour/crane-$i
  layers="$(push base image.rootfs.diff.tar.gzip), $(push top image.rootfs.diff.tar.gzip)"
  for tag in 1.{1..3}; do
    printf '{"architecture": "amd64", "os": "linux", "config": {"Labels": {"version": "%s"}},
      "rootfs": {"type": "layers", "diff_ids": ["sha256:%s", "sha256:%s"]}, "history": [{}, {}]}' \
      "$tag" "$(sha256sum <"$work/base" | cut -c-64)" "$(sha256sum <"$work/top" | cut -c-64)" >"$work/config"
    api -X PUT -H "Content-Type: $type" "$repository/manifests/$tag" -d "{\"schemaVersion\": 2,
      \"mediaType\": \"$type\", \"config\": $(push config container.image.v1+json), \"layers\": [$layers]}"
  done
done
mv $own/data.new $own/data

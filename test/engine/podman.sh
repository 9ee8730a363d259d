#!/bin/bash
# podman.sh ETC RUNTIME: installs conda-forge's Podman into the cache, writes its settings into the folder ETC, and prints where it is.
set -euo pipefail
cd "$(dirname "$0")/../.."
podman=$(pwd -P)/.cache/podman
test/oracle/services/conda-install.sh .cache/podman podman=5.8.2 aardvark-dns libsqlite >&2
cp --archive "$podman/etc/containers" "$1"
cat >"$1/podman.conf" <<SETTINGS
[engine]
runtime = "$2"
cgroup_manager = "cgroupfs"
events_logger = "file"
helper_binaries_dir = ["$podman/bin", "$podman/lib/podman"]
[network]
firewall_driver = "none"
SETTINGS
echo "$podman"

#!/bin/bash
# git.sh FILE: writes a root file system with this machine's git and helm to the tar FILE. It has no entry for any user.
set -euo pipefail
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
mkdir -p "$root/usr/bin"
cp "$(command -v git)" "$(command -v helm)" "$root/usr/bin"
helpers=("$(git --exec-path)"/git{,-remote-http})
mapfile -t libraries < <(ldd /bin/sh "$root"/usr/bin/* "${helpers[@]}" 2>/dev/null | grep -oP '/\S+(?= \(0x)' | sort -u)
cp -L --parents /bin/sh "${helpers[@]}" "${libraries[@]}" "$root"
chmod -R a+rX "$root"
tar -C "$root" -cf "$1" .

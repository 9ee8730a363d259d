#!/bin/bash
# image.sh SERVICE FILE [FOLDER]: writes the root file system of a service's image to the tar FILE. It holds a shell, the service's folder and
# data, and what its image.txt lists of this machine, with the libraries that they need. Run it at the top of the repository.
set -euo pipefail
service=$1
folder=${3:-test/oracle/services/$service}
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
mkdir -p "$root"/{etc,tmp,usr/{bin,sbin,lib,lib64}}
ln -s usr/{bin,sbin,lib,lib64} "$root"

# add copies files and folders. Links stay links, because programs find their home by them; what they lead to is added too.
add() {
  local path link
  for path; do
    path=$(realpath "$(dirname "$path")")/$(basename "$path")
    if [ ! -e "$path" ] || [ -e "$root$path" ] || [ -L "$root$path" ]; then continue; fi
    mkdir -p "$root$(dirname "$path")"
    cp -a "$path" "$root$path"
    while read -r link; do
      add "$(cd "$(dirname "$link")" && realpath -ms "$(readlink "$link")")"
    done < <(find "$path" -type l ! -xtype l)
  done
}

if grep -qx /usr/bin/java "$folder/image.txt"; then
  java=$(realpath /usr/bin/java)
  add "${java%/bin/java}"/{bin,conf,lib,release}
fi
# The image gets the Node.js of the PATH, because the system's package may be years older.
if grep -qx /usr/bin/node "$folder/image.txt"; then
  node=$(node -p process.execPath)
  add "$node"
  if [ "$node" != /usr/bin/node ]; then ln -s "$node" "$root/usr/bin/node"; fi
fi
# shellcheck disable=SC2046 # the list has patterns
add /usr/bin/{sh,bash,cat,chmod,cp,dirname,env,expr,ls,mkdir,mktemp,rm,sed,sleep,tty,uname,which} $(cat "$folder/image.txt")
# needed prints the libraries of the programs in a folder, which lie at that prefix on this machine.
needed() { find "$1" -type f \( -perm -u+x -o -name '*.so*' \) -printf "$2/%P\0" | xargs -0 ldd 2>/dev/null | grep -oP '/\S+(?= \(0x)' || true; }
own=$PWD/.cache/oracle/$service
mapfile -t libraries < <({ needed "$root" ''; if [ -d "$own" ]; then needed "$own" "$own"; fi; } | grep -vF "$own" | sort -u)
add "${libraries[@]}"
cp -a --parents test/oracle/services/fresh-dir.sh "$folder" "$root"
case $service in tomcat-*) cp -a --parents test/oracle/services/tomcat* "$root" ;; esac # one start script calls the next
if [ -d ".cache/oracle/$service" ]; then cp -a --parents ".cache/oracle/$service" "$root"; fi
# A JVM whose user has no name shares no counters, so its heap is harder to read.
if [ "$folder" != test/oracle/apps/tomcat ]; then echo 'service:x:1000:1000::/tmp:/bin/sh' >"$root/etc/passwd"; fi
chmod -R a+rX "$root"
chmod 1777 "$root/tmp"
tar -C "$root" -cf "$2" .

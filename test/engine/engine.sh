#!/bin/bash
# engine.sh COMMAND...: runs the command beside a Docker engine of its own, which DOCKER_HOST names, and then removes that engine.
# Like an engine in a virtual machine, it has its own network, mounts and processes, and no route to anywhere. It needs root, and Debian's
# or Ubuntu's packages, which it unpacks into the cache without installing them. Exit code 77: no engine can run here.
# With ENGINE=podman, the engine is conda-forge's Podman with runc. vm.sh has crun, which refuses a machine with both versions of cgroups.
# ENGINE=docker-26 takes dockerd from Debian 13. Older ones start no privileged container where root lacks a capability.
set -euo pipefail
need=$(dirname "$0")/../need.sh
if [ "$(uname) $(id -u)" != 'Linux 0' ] || ! command -v apt-get >/dev/null; then
  echo 'no container engine for the tests: it needs root on Debian or Ubuntu'
  exit 77
fi
export PATH=$PATH:/usr/sbin
"$need" iptables iptables
"$need" ip iproute2
"$need" curl curl

work=$(mktemp -d /tmp/plimsoll-engine-XXXX)
name=${work##*/} daemon=
remove() {
  if [ -n "$daemon" ]; then
    kill -KILL "$daemon" || true # and with it every process of its namespace
    wait "$daemon" || true
  fi
  for _ in {1..100}; do
    if find /sys/fs/cgroup -depth -type d -path "*/$name*" -delete; then break; fi
    sleep 0.2
  done
  rm -rf "$work"
} 2>/dev/null
trap remove EXIT

programs=${XDG_CACHE_HOME:-$HOME/.cache}/plimsoll/engine
if [ ! -d "$programs" ]; then
  download() { (cd "$work" && apt-get -qq -o APT::Sandbox::User=root download docker.io containerd runc); }
  download || { apt-get -qq update && download; }
  mkdir -p "$programs.$$"
  for package in "$work"/*.deb; do dpkg-deb -x "$package" "$programs.$$"; done
  mv -T "$programs.$$" "$programs"
fi

export DOCKER_HOST=unix://$work/docker.sock PLIMSOLL_ENGINE=$work
mkdir "$work/etc" "$work/overlay"
echo '{}' >"$work/daemon.json"
engine=(dockerd --host "$DOCKER_HOST" --config-file "$work/daemon.json" --data-root "$work/data" --cgroup-parent "/$name"
  --exec-opt native.cgroupdriver=cgroupfs)
if [ "${ENGINE:-}" = docker-26 ]; then
  if [ ! -x "$programs-26" ]; then
    "$need" mmdebstrap mmdebstrap debian-archive-keyring
    mmdebstrap --quiet --variant=extract --include=docker.io trixie "$work/trixie"
    mv "$work/trixie/usr/sbin/dockerd" "$programs-26"
  fi
  engine[0]=$programs-26
fi
if [ "${ENGINE:-}" = podman ]; then
  if [ -n "$(find /sys/fs/cgroup -name libpod_parent)" ]; then
    echo 'the cgroup libpod_parent exists, from another Podman or a killed test: add VM=1, or remove it'
    exit 1
  fi
  name=libpod_parent podman=$("$(dirname "$0")/podman.sh" "$work/etc" runc)
  engine=(env "PATH=$podman/bin:$PATH" CONTAINERS_CONF=/etc/podman.conf podman --root "$work/data" system service --time 0 "$DOCKER_HOST")
fi
# shellcheck disable=SC2016 # the inner shell expands them
PATH=$programs/usr/sbin:$programs/usr/bin:$PATH unshare --net --pid --mount-proc --kill-child bash -ec '
  for folder in /run /opt ${ENGINE:+/var/lib /var/cache /dev/shm}; do mount -t tmpfs tmpfs $folder; done
  mount -t overlay -o "lowerdir=/etc,upperdir=$0/etc,workdir=$0/overlay" overlay /etc # dockerd writes a key there
  ip link set lo up
  "$@" &
  wait' "$work" "${engine[@]}" >"$work/log" 2>&1 &
daemon=$!
export PLIMSOLL_ENGINE_NETWORK=/proc/$daemon/ns/net # published ports are there
chmod 711 "$work"
until curl -fs -o /dev/null --unix-socket "$work/docker.sock" http://localhost/_ping; do
  if ! kill -0 "$daemon" 2>/dev/null; then
    tail -n 20 "$work/log"
    exit 1
  fi
  sleep 0.2
done
chgrp nogroup "$work/docker.sock"
chmod 660 "$work/docker.sock"
"$@"

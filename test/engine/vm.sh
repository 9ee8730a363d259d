#!/bin/bash
# vm.sh COMMAND...: like engine.sh, but the engine runs in a virtual machine with cgroup v2, as Docker Desktop's does. It sees one folder of
# this machine through virtiofs, and has no route to anywhere. It needs root on Debian or Ubuntu, on amd64.
# With ENGINE=podman, the engine is conda-forge's Podman with Debian's crun. That of conda-forge lacks eBPF, which root needs on cgroup v2.
set -euo pipefail
need=$(dirname "$0")/../need.sh
export PATH=$PATH:/usr/sbin:/usr/lib/qemu:/usr/libexec
"$need" qemu-system-x86_64 qemu-system-x86
"$need" virtiofsd virtiofsd
"$need" mmdebstrap mmdebstrap debian-archive-keyring
"$need" mke2fs e2fsprogs
"$need" socat socat
"$need" curl curl

system=${XDG_CACHE_HOME:-$HOME/.cache}/plimsoll/engines-vm
if [ ! -d "$system" ]; then
  mmdebstrap --quiet --variant=extract --include=base-files,coreutils,crun,dash,docker.io,iproute2,iptables,kmod,liblzma5,linux-image-cloud-amd64,mount,socat trixie "$system.$$"
  chroot "$system.$$" /usr/sbin/depmod "$(ls "$system.$$/usr/lib/modules")"
  ln -s xtables-nft-multi "$system.$$/usr/sbin/iptables" # no script of a package has run
  mv -T "$system.$$" "$system"
fi

work=$(mktemp -d /tmp/plimsoll-engine-XXXX)
started=()
remove() {
  kill "${started[@]}" || true
  wait
  rm -rf "$work"
} 2>/dev/null
trap remove EXIT
export DOCKER_HOST=unix://$work/docker.sock PLIMSOLL_ENGINE=$work/shared
mkdir "$PLIMSOLL_ENGINE"
chmod 711 "$work"

cp --archive "$system" "$work/root"
mkdir -p "$work/root$PLIMSOLL_ENGINE" "$work"/root/{dev,proc,run,sys}
engine='dockerd --host unix:///run/docker.sock --ip6tables=false'
if [ "${ENGINE:-}" = podman ]; then
  podman=$("$(dirname "$0")/podman.sh" "$work/root/etc" /usr/bin/crun) # its programs know this path, so the virtual machine has it too
  mkdir -p "$work/root$podman"
  cp --archive "$podman/." "$work/root$podman"
  touch "$work"/root/etc/{hosts,resolv.conf}
  engine="HOME=/root PATH=$podman/bin:\$PATH CONTAINERS_CONF=/etc/podman.conf podman system service --time 0 unix:///run/docker.sock"
fi
install /dev/stdin "$work/root/init" <<INIT
#!/bin/sh -e
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t tmpfs tmpfs /run
mount --mkdir -t tmpfs tmpfs /dev/shm
modprobe -a virtio_pci virtio_net virtiofs overlay bridge veth
mount -t virtiofs shared $PLIMSOLL_ENGINE
ip link set lo up
ip link set eth0 up
ip address add 10.0.2.15/24 dev eth0
socat -t 3600 TCP-LISTEN:2375,fork UNIX-CONNECT:/run/docker.sock &
$engine
INIT
mke2fs -q -t ext4 -d "$work/root" "$work/disk" 8G

virtiofsd --socket-path="$work/files.sock" -o source="$PLIMSOLL_ENGINE" >"$work/log" 2>&1 &
started+=($!)
until [ -S "$work/files.sock" ] || ! kill -0 $!; do sleep 0.1; done
port=$((20000 + $$ % 10000))
qemu-system-x86_64 -accel tcg,thread=multi -cpu Westmere,+rdrand -smp 2 -m 2048 -nodefaults -display none -no-reboot -serial stdio \
  -kernel "$system"/boot/vmlinuz-* -append 'console=ttyS0 loglevel=2 panic=-1 mitigations=off tsc=reliable root=/dev/nvme0n1 rw rootwait init=/init' \
  -drive "if=none,id=disk,format=raw,cache=unsafe,file=$work/disk" -device nvme,serial=disk,drive=disk \
  -netdev "user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:$port-10.0.2.15:2375" -device virtio-net-pci,netdev=net,romfile= \
  -object memory-backend-memfd,id=memory,size=2048M,share=on -numa node,memdev=memory \
  -chardev "socket,id=files,path=$work/files.sock" -device vhost-user-fs-pci,chardev=files,tag=shared </dev/null >>"$work/log" 2>&1 &
machine=$!
socat -t 3600 "UNIX-LISTEN:$work/docker.sock,fork,group=nogroup,mode=660" "TCP:127.0.0.1:$port" 2>/dev/null &
started+=("$machine" $!)
until curl -fs -m 5 -o /dev/null --unix-socket "$work/docker.sock" http://localhost/_ping; do
  if ! kill -0 "$machine" 2>/dev/null; then
    grep -v "^\[" "$work/log" | tail -n 20
    exit 1
  fi
  sleep 1
done
"$@"

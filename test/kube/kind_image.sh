#!/bin/bash
# kind_image.sh NAME: builds a node image for kind without a registry, in the engine of DOCKER_HOST. Run it at the top
# of the repository. It needs root on Debian or Ubuntu for amd64, and micromamba.
# The image has the entry point and units of kind's own, Debian 12, and the programs of our test cluster.
# Its network is a fixed file in place of kindnet, so it serves one node.
set -euo pipefail
export PATH=$PATH:/usr/sbin CGO_ENABLED=0
test/need.sh mmdebstrap mmdebstrap debian-archive-keyring
cache=${XDG_CACHE_HOME:-$HOME/.cache}/plimsoll/kind
mkdir -p "$cache"
if [ ! -f "$cache/debian.tar" ]; then # systemd of Debian 13 does not start on cgroup v1
  packages=systemd,systemd-sysv,dbus,conntrack,iptables,iproute2,kmod,libseccomp2,procps,jq,containernetworking-plugins
  mmdebstrap --quiet --variant=essential --include="$packages" bookworm "$cache/part.tar"
  mv "$cache/part.tar" "$cache/debian.tar"
fi
{
  read -r kubernetes
  read -r containerd
  read -r runc
} < <(PLIMSOLL_KUBERNETES=1.34.3 go run ./test/kube/cluster build kubernetes containerd runc)
kubernetes=$kubernetes/conda/bin
version=$("$kubernetes/kubeadm" version -o short)
compile() { go -C "$1" build -trimpath -tags kubeadm -ldflags '-s -w' -o "$cache/$3" "$2"; }
compile test/kube/binaries/kubernetes go.etcd.io/etcd/server/v3 etcd # that of conda-forge is too old for kubeadm
compile test/kube/binaries/coredns . coredns
compile test/kube/pause . pause

root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
tar -C "$root" -xf "$cache/debian.tar"
mkdir -p "$root"/{kind/images,kind/manifests,opt/cni,etc/cni/net.d,etc/kubernetes/manifests}

# pack IMAGE PROGRAM: adds an image to those that the node loads. kube-proxy also gets Debian, for iptables.
pack() {
  local name=${2##*/} files=$root/files.tar
  if [ "$name" = kube-proxy ]; then
    cp "$cache/debian.tar" "$files"
  else # the programs of conda-forge need the loader, but no library
    tar -C / --dereference -cf "$files" lib64/ld-linux-x86-64.so.2
  fi
  tar -C "$(dirname "$2")" -rf "$files" --transform 's|^|usr/local/bin/|' "$name"
  docker import --change "ENTRYPOINT [\"/usr/local/bin/$name\"]" \
    --change 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin' "$files" "$1"
  docker save --output "$root/kind/images/$name.tar" "$1"
  rm "$files"
}
for image in $("$kubernetes/kubeadm" config images list --kubernetes-version "$version"); do
  name=${image##*/} name=${name%:*}
  case $name in
  kube-*) pack "$image" "$kubernetes/$name" ;;
  pause) pack "$image" "$cache/$name" && sandbox=$image ;;
  *) pack "$image" "$cache/$name" ;;
  esac
done

kind=$(go mod download -json "$(sed -n 's/^kind = //p' test/proofs.mk)" | sed -n 's/.*"Dir": "\(.*\)",/\1/p')
cp -r --no-preserve=mode "$kind"/images/base/files/{etc,kind,usr} "$root"
chmod +x "$root"/kind/bin/* "$root"/usr/local/bin/*
cp "$kubernetes"/{kubeadm,kubelet,kubectl} "$root/usr/bin"
cp "$containerd"/* "$runc/runc" "$root/usr/local/bin"
cp -r "$root/usr/lib/cni" "$root/opt/cni/bin"
printf %s "$version" >"$root/kind/version"
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: no-kindnet, namespace: kube-system}}' \
  >"$root/kind/manifests/default-cni.yaml"
echo '{"cniVersion": "1.0.0", "name": "kind", "plugins": [{"type": "ptp", "ipMasq": true,
  "ipam": {"type": "host-local", "subnet": "10.244.0.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}' \
  >"$root/etc/cni/net.d/kind.conflist"
"$containerd/ctr" oci spec | chroot "$root" jq 'del(.process.rlimits)' >"$root/etc/containerd/cri-base.json"
sed -i "s|sandbox_image = .*|sandbox_image = \"$sandbox\"|" "$root/etc/containerd/config.toml"
# Root may lack CAP_SYS_RESOURCE.
sed -i 's/restrict_oom_score_adj = false/restrict_oom_score_adj = true/' "$root/etc/containerd/config.toml"
sed -i '/^Limit/d; /^OOMScoreAdjust/d' "$root/etc/systemd/system/containerd.service"
cat >"$root/etc/systemd/system/kubelet.service.d/20-images.conf" <<'UNIT'
[Unit]
Wants=containerd.service
After=containerd.service
[Service]
TimeoutStartSec=5min
ExecStartPre=find /kind/images -name *.tar -exec ctr --namespace k8s.io images import {} \; -delete
UNIT

# The node is privileged, and shares the kernel of this machine. So it starts no unit that would change that kernel.
rm -r "$root"/{etc,usr/lib}/systemd/system/*.target.wants
systemctl() { chroot "$root" systemctl --quiet "$@"; }
systemctl enable containerd kubelet undo-mount-hacks
systemctl add-wants sockets.target systemd-journald.socket dbus.socket
systemctl set-default multi-user.target

tar -C "$root" -cf - . | docker import --change 'ENTRYPOINT ["/usr/local/bin/entrypoint", "/sbin/init"]' \
  --change 'ENV container=docker PATH=/usr/local/bin:/usr/sbin:/usr/bin' - "$1"

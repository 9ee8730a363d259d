// Command cluster builds, starts and ends a real single-node Kubernetes on this machine: etcd, kube-apiserver, controller manager,
// scheduler, kubelet, kube-proxy, containerd, runc, metrics-server, the VPA and an adapter of custom metrics. Each is built from its
// Go module at a released version. PLIMSOLL_KUBERNETES takes an older Kubernetes from conda-forge instead, with
// micromamba. The VPA, KEDA and network policies are built and started when a test asks for them.
//
//	cluster build [SET...]    builds what every cluster needs, or these folders of test/kube/binaries, unless it is in the cache
//	cluster up   [-name N]    starts one that stays until `cluster down`, and says how to use it
//	cluster down [-name N]    ends it and removes what is left of it, also after a kill -9
//	cluster keep [-name N]    starts one that ends when standard input does; prints its description as one line of JSON
//
// # A second node
//
// With -vm, `up` and `keep` add a node like those of kubeadm and the managed clusters: Debian with systemd and cgroup v2, and the same
// kubelet, containerd and runc with the systemd driver. It is a virtual machine, so it works whatever cgroups this machine has. Without
// KVM it is emulated and many times slower. QEMU is one more component of the cluster; its console is in log/vm.log.
//
// # How it ends
//
// `cluster keep`, the keeper, locks the cluster's folder and starts `cluster init` in new PID, mount, network, IPC and UTS namespaces.
// Init is process 1 there. Every other process, containers included, is its descendant and ends with it, and so do the mounts and
// the network. Init dies with the keeper. Only the folder and empty cgroups can remain; `down` and the next start remove them.
//
// # Several at once
//
// The name gives the folder (in the temporary directory) and the cgroup (at the root of every hierarchy). Each cluster takes the
// first free /22 of 198.18.0.0/15, which RFC 2544 reserves for measurements; the name of its link on the machine's side is the
// claim. The machine has a route to the node, the Pods and the Services. The cluster can reach nothing else.
package main

apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
{{- if .VM}}
cgroupDriver: systemd
# Load and reader Pods are quicker on the other node.
registerWithTaints: [{key: plimsoll.test/vm, effect: PreferNoSchedule}]
# The other node routes its Services, so it needs no iptables.
makeIPTablesUtilChains: false
{{- else}}
# Since 1.35 it refuses a machine with cgroup v1 unless told.
failCgroupV1: false
cgroupDriver: cgroupfs
cgroupRoot: {{.Cgroup}}
enforceNodeAllocatable: []
clusterDNS: [{{.Node}}]
clusterDomain: cluster.local
{{- end}}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: {anonymous: {enabled: false}, x509: {clientCAFile: {{.Dir}}/pki/ca.crt}, webhook: {enabled: true}}
authorization: {mode: Webhook}
tlsCertFile: {{.Dir}}/pki/kubelet.crt
tlsPrivateKeyFile: {{.Dir}}/pki/kubelet.key
failSwapOn: false
evictionHard: {memory.available: "200Mi", nodefs.available: "1%", imagefs.available: "1%", nodefs.inodesFree: "1%"}
imageGCHighThresholdPercent: 100
resolvConf: ""
maxPods: 60

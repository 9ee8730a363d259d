package kube

// OriginalReplicas are those that the user's own object had when the run began.
func (k *deployed) OriginalReplicas() int {
	if k.original.OnEveryNode {
		return int(k.live.Number(0, "status", "desiredNumberScheduled"))
	}
	return int(k.live.Number(1, "spec", "replicas"))
}

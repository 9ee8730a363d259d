package trial

// Origin is the object in a cluster that a run tested, or tested a copy of.
type Origin struct {
	// Server is the address of the API server. Context is the name of the kubeconfig's context; empty inside a Pod.
	Server  string `json:"server"`
	Context string `json:"context,omitempty"`
	// UID is that of the object, and so tells its cluster by whichever address that is reached.
	UID string `json:"uid"`
	// Images are by the names of their containers.
	Images map[string]string `json:"images"`
}

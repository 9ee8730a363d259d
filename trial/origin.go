package trial

// Origin is the object in a cluster that a run tested, or tested a copy of.
type Origin struct {
	// Server is the address of the API server. Context is the name of the kubeconfig's context; empty inside a Pod.
	Server  string `json:"server"`
	Context string `json:"context,omitempty"`
	// UID is that of the object, and so tells its cluster by whichever address that is reached.
	UID string `json:"uid"`
	// NamespaceUID is that of the object's namespace. It is absent if the namespace could not be read.
	NamespaceUID string `json:"namespace_uid,omitempty"`
	// Images are by the names of their containers.
	Images map[string]string `json:"images"`
	// DeployedBy is missing if the object has no marks of Flux, Argo CD or Helm.
	DeployedBy *Deployer `json:"deployed_by,omitempty"`
}

// ByHelm is the kind of a Deployer that is a Helm release without a controller.
const ByHelm = "Helm"

// Deployer is what the labels and annotations of an object name as its source.
type Deployer struct {
	// Kind is Kustomization or HelmRelease for Flux, Application for Argo CD, or Helm.
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	// Release is the name of the Helm release, if the object belongs to a release.
	Release string `json:"release,omitempty"`
}

func (d Deployer) String() string {
	if d.Kind == ByHelm {
		return "the Helm release " + d.Name
	}
	return d.Kind + " " + d.Name
}

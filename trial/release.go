package trial

// Release describes a version that was tested before it was deployed: a workload from manifests, a workload with
// other images, or both. It also describes a test of the deployed version that brought its own dependencies.
type Release struct {
	// Manifests is the file or folder that has the workload, or "-" for a pipe. It is absent if only the images were
	// replaced.
	Manifests string `json:"manifests,omitempty"`
	// AllManifests are all files and folders that the user named. It is absent unless there were several.
	AllManifests []string `json:"all_manifests,omitempty"`
	// Values and HelmRelease are the files of values and the name with which a chart was rendered.
	Values      []string `json:"values,omitempty"`
	HelmRelease string   `json:"helm_release,omitempty"`
	// Set has the values of --set and --set-string, in the order in which Helm takes them.
	Set []HelmValue `json:"set,omitempty"`
	// KubeVersion and APIVersions are what the chart was told about the cluster.
	KubeVersion string   `json:"kube_version,omitempty"`
	APIVersions []string `json:"api_versions,omitempty"`
	// Namespace is the namespace that the manifests name, if the test ran in another one.
	Namespace string `json:"namespace,omitempty"`
	// Replaced has the images that --set-image replaced, by the names of their containers.
	Replaced map[string]string `json:"replaced_images,omitempty"`
	// Throwaway names the workloads that the test brought along with empty volumes, such as sts/db. Little data means
	// little memory, so such a test is no reason to lower the values of production.
	Throwaway []string `json:"throwaway,omitempty"`
	// Jobs names the Jobs that ran before the copy started, in their order.
	Jobs []string `json:"jobs,omitempty"`
	// Deployed is true if an earlier version ran in the namespace of the test.
	Deployed bool `json:"deployed"`
	// New is true if neither the cluster nor a Prometheus knew an earlier version.
	New bool `json:"new_service"`
	// ProductionHistory is true if the test read a day of production's history.
	ProductionHistory bool `json:"production_history"`
}

// HelmValue is one KEY=VALUE of Helm's --set or --set-string.
type HelmValue struct {
	// Key and Value are written as on Helm's command line, with their backslashes.
	Key   string `json:"key"`
	Value string `json:"value,omitempty"`
	// AsString is true for --set-string.
	AsString bool `json:"as_string,omitempty"`
	// Secret is true if the value may be a password. A stored file then has no Value.
	Secret bool `json:"secret,omitempty"`
}

// MayLower reports whether the test has measured a deployed version of the workload, or has read a day of its history.
func (r Release) MayLower() bool {
	hasMeasured := r.Deployed && r.Namespace == ""
	return len(r.Throwaway) == 0 && (hasMeasured || r.ProductionHistory)
}

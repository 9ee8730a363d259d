package kubernetes

import (
	"slices"
	"strings"
)

// InstanceLabel is one by which Argo CD may track an object.
const InstanceLabel = "app.kubernetes.io/instance"

var deployerDomains = []string{
	"argocd.argoproj.io/", "fluxcd.io/", "helm.sh/", "kapp.k14s.io/", "applyset.kubernetes.io/",
}

// IsDeployersLabel is true for the labels by which a tool claims an object, and may prune it.
func IsDeployersLabel(key string) bool {
	return slices.ContainsFunc(deployerDomains, func(domain string) bool { return strings.Contains(key, domain) })
}

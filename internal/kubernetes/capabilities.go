package kubernetes

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/client-go/discovery"
)

// Capabilities are what Helm tells a chart about the cluster in which it is installed.
type Capabilities struct {
	// Version is like v1.33.0.
	Version string
	// APIs are like "apps/v1" and "apps/v1/Deployment", in order.
	APIs []string
}

// Capabilities asks the API server, and not the cache on this machine. As in Helm, a group whose own server is down
// does not fail the call.
func (c *Client) Capabilities() (Capabilities, error) {
	version, err := c.Typed.Discovery().ServerVersion()
	if err != nil {
		return Capabilities{}, fmt.Errorf("ask for the cluster's version: %w", Classified(err))
	}
	groups, resources, err := c.Typed.Discovery().ServerGroupsAndResources()
	if err != nil && !discovery.IsGroupDiscoveryFailedError(err) {
		return Capabilities{}, fmt.Errorf("ask which APIs the cluster has: %w", Classified(err))
	}
	var apis []string
	for _, group := range groups {
		for _, v := range group.Versions {
			apis = append(apis, v.GroupVersion)
		}
	}
	for _, list := range resources {
		for _, resource := range list.APIResources {
			if isSubresource := strings.Contains(resource.Name, "/"); !isSubresource {
				apis = append(apis, list.GroupVersion+"/"+resource.Kind)
			}
		}
	}
	slices.Sort(apis)
	return Capabilities{Version: version.GitVersion, APIs: slices.Compact(apis)}, nil
}

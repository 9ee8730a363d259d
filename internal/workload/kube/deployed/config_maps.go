package deployed

import (
	"context"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
)

// ConfigMaps returns the data of the ConfigMap with this name. known is false if that ConfigMap can't be read.
type ConfigMaps func(name string) (data map[string]string, known bool)

// NoConfigMaps is the ConfigMaps that knows none.
func NoConfigMaps(string) (map[string]string, bool) { return nil, false }

// ConfigMapsIn returns the ConfigMaps of a namespace, and reads each once. The ConfigMaps of next, which may be nil,
// replace those of the cluster.
func ConfigMapsIn(ctx context.Context, c *kubernetes.Client, namespace string, next *NextVersion) ConfigMaps {
	read := map[string]*core.ConfigMap{}
	return func(name string) (map[string]string, bool) {
		if brought, found := next.Find(ConfigMapKind, name); found {
			return DataOf(brought), true
		}
		if _, isRead := read[name]; !isRead {
			read[name] = nil
			if m, err := c.Typed.CoreV1().ConfigMaps(namespace).Get(ctx, name, meta.GetOptions{}); err == nil {
				read[name] = m
			}
		}
		if read[name] == nil {
			return nil, false
		}
		return read[name].Data, true
	}
}

// ConfigMaps returns the ConfigMaps that the Pods of the tested version get.
func (r *Reader) ConfigMaps(ctx context.Context) ConfigMaps {
	return ConfigMapsIn(ctx, r.cluster, r.original.Namespace, r.next)
}

// Inline returns c with the values of ConfigMaps in its variables, and with the values of its variables in its command.
// A source that is not known, such as a Secret, stays in valueFrom or envFrom.
func (read ConfigMaps) Inline(c core.Container) core.Container {
	resolved := containerSettings{Container: c}
	resolved.addVariables(func(secret bool, name string, _ *bool) (map[string]string, bool) {
		if secret {
			return nil, false
		}
		return read(name)
	}, "")
	c.Env = nil
	for i, s := range resolved.settings {
		v, _ := lists.Find(resolved.Env, func(v core.EnvVar) bool { return v.Name == s.name })
		if s.unread && v.ValueFrom != nil {
			resolved.settings[i].value = runtimes.Unread
		} else {
			v = core.EnvVar{Name: s.name, Value: s.value}
		}
		c.Env = append(c.Env, v)
	}
	if len(resolved.unreadEnv) == 0 {
		c.EnvFrom = nil
	}
	c.Command = []string{resolved.expand(strings.Join(slices.Concat(c.Command, c.Args), " "), anyReference).value}
	c.Args = nil
	return c
}

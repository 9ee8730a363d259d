package copies

import (
	"context"
	"fmt"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// This file mends the containers that would wait for ever in a test, because they ask the API or DNS for a live name.

// mendWaits changes the Pods of the test so that their waits end. It returns what the waits that can't be mended lack
// in the namespace, and the workloads and Jobs that would supply it if the test brought them along.
func (k *Copy) mendWaits(ctx context.Context) (missing, toBring []string) {
	isInTest := func(o unstructured.Unstructured) bool {
		return k.isBrought(deployed.ShortName(o)) || deployed.ShortName(o) == k.Original().String()
	}
	isAbsent := func(o unstructured.Unstructured) bool { return k.namespaceLacks(ctx, objects.Of(o.Object)) }
	tested := &throwaway{manifest: k.manifest, settings: k.podSettings, index: deployed.TheCopy}
	tested.Name = "the copy"
	for _, t := range append([]*throwaway{tested}, k.throwaways...) {
		missing = append(missing, k.mendLookups(t)...)
		for _, wait := range k.APIWaits(t.settings) {
			who := "the init container " + wait.Container + " of " + t.Name
			awaited := strings.Join(lists.Map(wait.For, deployed.ShortName), " and ")
			absent, lacks := lists.Find(wait.For, isAbsent)
			lacks = lacks && (!wait.HasSelector || !k.IsDeployed()) // the Job of an earlier release may match
			switch {
			case !lacks && len(k.throwaways) == 0:
			case wait.OnlyWaits && (!lacks || slices.ContainsFunc(wait.For, isInTest)):
				removeInitContainer(podSpecOf(t.manifest), wait.Container)
				k.sourceLacks = append(k.sourceLacks, who+", which only asks the API for "+awaited)
			case !lacks:
				k.sourceLacks = append(k.sourceLacks,
					"the API if there is a fence, and "+who+" waits there for "+awaited)
			case isInTest(absent):
				missing = append(missing, deployed.ShortName(absent)+", for which "+who+" asks the API. "+
					"The test starts it first, under another name, so remove that wait")
			default:
				missing = append(missing, deployed.ShortName(absent)+", for which "+who+" waits")
				toBring = lists.AppendNew(toBring, k.Next().LastingName(absent))
			}
		}
	}
	return missing, toBring
}

// removeInitContainer removes the init container with this name from the spec of a Pod.
func removeInitContainer(pod map[string]any, name string) {
	all, _ := pod["initContainers"].([]any)
	pod["initContainers"] = slices.DeleteFunc(all, func(c any) bool {
		container, _ := c.(map[string]any)
		return container["name"] == name
	})
}

// mendLookups makes commands such as nslookup ask for the twins, which DNS knows, in place of the live Services. It
// returns the Services that the namespace lacks, and for which an init container waits in a way that can't be changed.
func (k *Copy) mendLookups(t *throwaway) (missing []string) {
	// A Pod that looks up its own Service searches for peers, and must not find itself.
	twins := slices.DeleteFunc(slices.Clone(k.twins), func(w *twin) bool { return slices.Contains(w.Selects, t.index) })
	for _, c := range objects.ContainersAt(podSpecOf(t.manifest)) {
		name := objects.Of(c).Text("name")
		who := "container " + name + " of " + t.Name
		isInit := slices.ContainsFunc(t.settings.InitContainers, func(c core.Container) bool { return c.Name == name })
		var renamed []string
		words := k.RenameLookups(t.settings, name, func(host string) string {
			w, found := lists.Find(twins, func(w *twin) bool { return slices.Contains(w.Hostnames, host) })
			if !found {
				return ""
			}
			if isInit && t.settings.CountsDNSRecords(name) && k.hasSeveralReplicas(w) {
				missing = lists.AppendNew(missing, fmt.Sprintf("further Pods behind Service %s, whose addresses %s "+
					"counts. The test starts one, so use the settings for a single replica", w.Service.Name, who))
			}
			renamed = lists.AppendNew(renamed, w.Service.Name)
			return w.name
		})
		command, _ := c["command"].([]any)
		args, _ := c["args"].([]any)
		if len(renamed) > 0 {
			for i := range command {
				command[i] = words[i]
			}
			for i := range args {
				args[i] = words[len(command)+i]
			}
			k.sourceLacks = append(k.sourceLacks, fmt.Sprintf("%s in DNS, so %s looks up the test's own Service instead",
				strings.Join(renamed, " and "), who))
			continue
		}
		for _, w := range twins {
			isLive := func(s core.Service) bool { return s.Name == w.Service.Name }
			isInDNS := slices.ContainsFunc(t.settings.Services, isLive)
			if isInit && !isInDNS && t.settings.WaitsForDNS(name, w.Service.Name) {
				missing = lists.AppendNew(missing, fmt.Sprintf("Service %s, for which %s asks DNS. The test has "+
					`that name only in the hosts file, so wait with "nc -z" or "getent hosts"`, w.Service.Name, who))
			}
		}
	}
	return missing
}

// hasSeveralReplicas reports whether the manifests give more than one replica to a throwaway workload behind the twin.
func (k *Copy) hasSeveralReplicas(w *twin) bool {
	return slices.ContainsFunc(k.throwaways, func(t *throwaway) bool {
		return slices.Contains(w.Selects, t.index) && t.Object.Number(1, "spec", "replicas") > 1
	})
}

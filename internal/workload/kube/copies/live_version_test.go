package copies

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	typed "k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

var (
	liveDigest  = "sha256:" + strings.Repeat("1a", 32)
	otherDigest = "sha256:" + strings.Repeat("2b", 32)
)

// templateWith returns a Pod template whose container app has these keys.
func templateWith(container string) string {
	return "{metadata: {labels: {app: web}}, spec: {containers: [{name: app, " + container + "}]}}"
}

// workloadWith returns the workload web of this kind.
func workloadWith(kind, container string) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: %s, metadata: {name: web, namespace: shop, uid: w},
  spec: {selector: {matchLabels: {app: web}}, template: %s}}`, kind, templateWith(container))
}

// revisionWith returns the ReplicaSet or the ControllerRevision web-HASH of the workload web.
func revisionWith(kind, hash, container string) string {
	content := "spec: {template: " + templateWith(container) + "}"
	if kind == "ControllerRevision" {
		content = "data: {" + content + "}"
	}
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: %s, metadata: {name: web-%s, namespace: shop, labels: {app: web},
  ownerReferences: [{uid: w, controller: true}]}, %s}`, kind, hash, content)
}

// podWith returns a Pod of the revision web-HASH. status holds keys of its container's status.
func podWith(kind, hash, container, status string) string {
	owner, label := "kind: "+kind+", name: web", "controller-revision-hash: "+hash
	switch kind {
	case "Deployment":
		owner, label = "kind: ReplicaSet, name: web-"+hash, "pod-template-hash: "+hash
	case "StatefulSet":
		label = "controller-revision-hash: web-" + hash
	}
	return fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: web-%s-0, namespace: shop, labels: {app: web, %s},
  ownerReferences: [{%s, controller: true}]}, spec: {containers: [{name: app, %s}]},
  status: {containerStatuses: [{name: app, %s}]}}`, hash, label, owner, container, status)
}

// runningWeb returns a Deployment whose Pod runs its template.
func runningWeb(container, status string) []string {
	return []string{
		workloadWith("Deployment", container), revisionWith("ReplicaSet", "a", container),
		podWith("Deployment", "a", container, status),
	}
}

// compared opens the copy, and compares it with the live Pods.
func (r releaseInShop) compared(t *testing.T) *Copy {
	t.Helper()
	k := r.mustOpen(t)
	k.compareWithLive(t.Context())
	return k
}

// containerOfTrial returns the container app as a Pod of the copy gets it.
func containerOfTrial(t *testing.T, k *Copy) core.Container {
	t.Helper()
	e := objects.NewEdit(k.manifest.Object)
	if err := k.writePins(e); err != nil {
		t.Fatal(err)
	}
	template, _ := objects.Of(e.Object).Template()
	return slices.Concat(template.Spec.InitContainers, template.Spec.Containers)[0]
}

func TestATemplateThatThePodsDoNotRunDiffers(t *testing.T) {
	const old = "image: 'web:1', env: [{name: A, value: b}]"
	for kind, revision := range map[string]string{
		"Deployment": "ReplicaSet", "StatefulSet": "ControllerRevision", "DaemonSet": "ControllerRevision",
	} {
		for template, want := range map[string]string{
			old:                                     "",
			old + ", resources: {limits: {cpu: 1}}": "",
			"image: 'web:2', env: [{name: A, value: b}]": "it has image web:2, unlike the live Pods",
			"image: 'web:1', env: [{name: A, value: c}]": "it has other settings, unlike the live Pods",
			"image: 'web:1'":          "it has other settings, unlike the live Pods",
			old + ", args: [migrate]": "it has other settings, unlike the live Pods",
		} {
			k := releaseInShop{object: kind + "/web", installed: []string{
				workloadWith(kind, template),
				revisionWith(revision, "a", template), podWith(kind, "a", template, ""),
				revisionWith(revision, "b", old), podWith(kind, "b", "image: rewritten, args: [injected]", ""),
			}}.compared(t)
			if k.Differs() != want {
				t.Errorf("%s with %s: %q, want %q", kind, template, k.Differs(), want)
			}
		}
	}
}

func TestWithoutRevisionsThePodsAreCompared(t *testing.T) {
	for pod, differs := range map[string]bool{
		"image: 'web:1', env: [{name: A, value: b}]":                                    false,
		"image: 'mirror/web:1', env: [{name: INJECTED, value: x}, {name: A, value: b}]": false,
		"image: 'web:0', env: [{name: A, value: b}]":                                    true,
		"image: 'web:1'": true,
	} {
		k := releaseInShop{installed: []string{
			workloadWith("Deployment", "image: 'web:1', env: [{name: A, value: b}]"),
			podWith("Deployment", "a", pod, ""),
		}}.compared(t)
		if (k.Differs() != "") != differs {
			t.Errorf("%s: %q", pod, k.Differs())
		}
	}
}

func TestWhatMakesACopyDiffer(t *testing.T) {
	const written = "image: 'web:1', ports: [{containerPort: 80}], " + fromConfigMap
	const stored = "image: 'web:1', ports: [{containerPort: 80, protocol: TCP}], imagePullPolicy: IfNotPresent, " +
		"terminationMessagePath: /dev/termination-log, " + fromConfigMap
	settings := func(value string) string { return coreObject("ConfigMap", "shop", "web", "data: {A: "+value+"}") }
	live := append(runningWeb(stored, "imageID: 'docker.io/library/web@"+liveDigest+"'"), settings("b"))
	loaded := append(runningWeb(stored, "imageID: '"+liveDigest+"'"), settings("b"))
	same := []string{workloadWith("Deployment", written), settings("b")}
	const primary = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web-primary, namespace: shop,
  ownerReferences: [{apiVersion: flagger.app/v1beta1, kind: Canary, controller: true}]}}`
	job := "{apiVersion: batch/v1, kind: Job, metadata: {name: migrate}, spec: {template: " +
		templateWith("image: tool") + "}}"
	for _, c := range []struct {
		test releaseInShop
		want string
	}{
		{releaseInShop{installed: live}, ""},
		{releaseInShop{installed: loaded}, ""},
		{releaseInShop{installed: live, manifests: same}, ""},
		{releaseInShop{installed: loaded, manifests: same}, "the tag web:1 may name a new image"},
		{releaseInShop{manifests: same}, "it is not deployed"},
		{releaseInShop{installed: append(live[:4:4], primary)},
			"Flagger may not have promoted it to deploy/web-primary"},
		{releaseInShop{installed: live[:2]}, "it has no Pod that shows which version is deployed"},
		{releaseInShop{installed: live, manifests: []string{same[0], settings("c")}},
			"the manifests change ConfigMap web"},
		{releaseInShop{installed: live, images: map[string]string{"app": "web:2"}},
			"it has image web:2, unlike the live Pods"},
		{releaseInShop{installed: live, images: map[string]string{"app": "web:1"}},
			"the tag web:1 may name a new image"},
		{releaseInShop{installed: live, patch: `{"spec": {"hostname": "x"}}`}, "workload.copy_patch changes it"},
		{releaseInShop{installed: live, with: []string{job}}, "the test brings job/migrate along"},
		{releaseInShop{installed: runningWeb("image: web, imagePullPolicy: Always", "")},
			"the tag web may name another image than the live Pods run"},
	} {
		if got := c.test.compared(t).Differs(); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

func TestTheDeployedVersionRunsTheLiveImage(t *testing.T) {
	for _, c := range []struct{ admitted, imageID, want, policy string }{
		{"shop/web:latest", "docker.io/shop/web@", "shop/web:latest@", "Always"},
		{"shop/web:latest", "docker-pullable://shop/web@", "shop/web:latest@", "Always"},
		{"mirror.example.com/web:latest", "mirror.example.com/web@", "shop/web:latest@", "Always"},
		{"shop/web:latest", "quay.io/shop/web@", "quay.io/shop/web@", "Always"},
		{"shop/web:latest", "", "", "Never"},
		{"shop/web:latest", "docker://", "", "Never"},
	} {
		const template = "image: 'shop/web:latest', imagePullPolicy: Always"
		installed := runningWeb(template, "")
		installed[2] = podWith("Deployment", "a", "image: '"+c.admitted+"'", "imageID: '"+c.imageID+liveDigest+"'")
		k := releaseInShop{installed: installed}.compared(t)
		got := containerOfTrial(t, k)
		if got.Image != c.want+liveDigest || string(got.ImagePullPolicy) != c.policy || k.Differs() != "" {
			t.Errorf("%+v: the copy runs %s, pulled %s; %s", c, got.Image, got.ImagePullPolicy, k.Differs())
		}
		if named := k.Pod().Spec.Containers[0].Image; named != "shop/web:latest" {
			t.Errorf("%+v: the plan names %s", c, named)
		}
	}
}

func TestAnInitContainerIsPinnedToo(t *testing.T) {
	installed := runningWeb("image: 'web:1'", "imageID: 'web@"+liveDigest+"'")
	for i := range installed {
		installed[i] = strings.NewReplacer("containers:", "containers: [{name: main, image: main:1}], initContainers:",
			"containerStatuses", "initContainerStatuses").Replace(installed[i])
	}
	if got := containerOfTrial(t, releaseInShop{installed: installed}.compared(t)); got.Image != "web:1@"+liveDigest {
		t.Errorf("container %s runs %s", got.Name, got.Image)
	}
}

func TestANewImageIsNotPinned(t *testing.T) {
	live := runningWeb("image: 'web:1'", "imageID: 'web@"+liveDigest+"'")
	for _, test := range []releaseInShop{
		{installed: live, images: map[string]string{"app": "web:1"}},
		{installed: live, manifests: []string{workloadWith("Deployment", "image: 'web:1', args: [new]")}},
	} {
		if got := containerOfTrial(t, test.compared(t)); got.Image != "web:1" {
			t.Errorf("the copy runs %s", got.Image)
		}
	}
}

func TestAnImageWithoutAUsableNameIsComparedAfterItsStart(t *testing.T) {
	const ofKind = "docker.io/library/import-2026-01-02@"
	for _, prefix := range []string{ofKind, ""} {
		k := releaseInShop{installed: runningWeb("image: 'web:1'", "imageID: '"+prefix+liveDigest+"'")}.mustOpen(t)
		k.Client().Typed.(*typed.Clientset).PrependReactor("create", "pods",
			func(clienttesting.Action) (bool, runtime.Object, error) {
				return true, nil, apierrors.NewForbidden(core.Resource("pods"), "web", errors.New("unknown registry"))
			})
		k.compareWithLive(t.Context())
		if got := containerOfTrial(t, k); got.Image != "web:1" || k.Differs() != "" {
			t.Errorf("%q: the copy runs %s; %s", prefix, got.Image, k.Differs())
		}
		for digest, isStopped := range map[string]bool{liveDigest: false, otherDigest: true} {
			status := core.PodStatus{ContainerStatuses: []core.ContainerStatus{{Name: "app", ImageID: prefix + digest}}}
			if err := k.checkImages([]*core.Pod{{Status: status}}); (err != nil) != isStopped {
				t.Errorf("%s%s: %v", prefix, digest, err)
			}
		}
	}
	untagged := runningWeb("image: 'web:1'", "imageID: '"+ofKind+liveDigest+"', image: '"+otherDigest+"'")
	if (releaseInShop{installed: untagged}).compared(t).Differs() == "" {
		t.Error("a tag that has left the live image counts as deployed")
	}
}

func TestTheDeployedVersionIsSearchedWithItsSecrets(t *testing.T) {
	secret := coreObject("Secret", "shop", "web", "data: {EUREKA_URI: aHR0cDovL2U=}")
	k := releaseInShop{installed: append(runningWeb("image: 'web:1', "+fromSecret, ""), secret)}.mustOpen(t)
	const want = "it may register itself in Eureka (EUREKA_URI of container app), and then gets live traffic"
	if got := k.Risks(t.Context()).Registry; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

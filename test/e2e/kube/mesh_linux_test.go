package kube

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// meshed is the sidecar that a mesh's webhook would add to a Pod. It becomes ready when it has been told the Services.
const meshed = `[{name: istio-proxy, image: ` + kube.MeshImage + `, restartPolicy: Always, startupProbe: {tcpSocket: {port: 15021}, periodSeconds: 1, failureThreshold: 60},
  securityContext: {runAsUser: 1337, runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}},
  resources: {requests: {cpu: 10m}, limits: {cpu: 500m, memory: 64Mi}}}]`

// byHost has the port of its Pods and calls it HTTP, so a mesh sends it every hit with its name as Host.
const byHost = "\n---\napiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{name: http, port: 8080}]}\n"

// A mesh that allows only its own Pods keeps the load out, and the run says so before any change. From a Pod in the mesh, the load
// reaches the copy through its Service, although its Host names the live one.
func TestStrictMesh(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newMeshSite(t, file{Trials: 1})
	code, printed := s.tuneByJob(t)
	if code != 3 || !strings.Contains(printed, "nothing was changed") || !strings.Contains(printed, "service mesh (istio-proxy)") {
		t.Errorf("kept out: code %d\n%s", code, printed)
	}
	code, printed = s.tuneByJob(t, "--pod-template", "template.yaml")
	if s.loadedTrial(t, code, printed); s.liveHits(t) > 0 || !strings.Contains(printed, "Service plimsoll-copy-") {
		t.Errorf("in the mesh: the live Pods got %d requests\n%s", s.liveHits(t), printed)
	}
	kube.Await(t, "the end of the copy's Service", func(context.Context) bool {
		return s.Kubectl(t, "-n", s.ns, "get", "services", "-l", "plimsoll.dev/copy", "-o", "name") == ""
	})
}

// Without the right to create a Service, the mesh would send the hits to the live Pods. So the run sends none.
func TestMeshWithoutAServiceGetsNoLoad(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newMeshSite(t, file{Trials: 3, Rate: 50, For: time.Minute, Time: 20 * time.Minute})
	grantReader(t, s.Clients, s.ns, true)
	roles := s.Clients.RbacV1().ClusterRoles()
	role, err := roles.Get(t.Context(), roleOf(s.ns, "plimsoll-copy").Name, metav1.GetOptions{})
	if err == nil {
		role.Rules = slices.DeleteFunc(role.Rules, func(r rbacv1.PolicyRule) bool { return slices.Contains(r.Resources, "services") })
		_, err = roles.Update(t.Context(), role, metav1.UpdateOptions{})
	}
	if err != nil {
		t.Fatal(err)
	}
	code, printed := s.tuneByJob(t, "--pod-template", "template.yaml", "--metrics", "reader")
	if code != 3 || s.liveHits(t) > 0 || !strings.Contains(printed, "no load was sent") {
		t.Errorf("code %d, and the live Pods got %d requests\n%s", code, s.liveHits(t), printed)
	}
}

// newMeshSite has the workload in a mesh, hits with the Host of its Service, and template.yaml, which puts a Pod into the mesh.
func newMeshSite(t *testing.T, f file) site {
	t.Helper()
	shared.Start(t).Mesh(t)
	s := newUnreadySite(t, "deploy/web", shaped("Deployment", "initContainers: "+meshed)+byHost)
	s.loadPlimsoll(t)
	s.playControlPlane(t)
	s.awaitReady(t)
	f.Start = "current"
	s.write(t, f)
	path := filepath.Join(s.dir, "scenarios.yaml")
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, bytes.Replace(text, []byte("traffic: {"), []byte(`traffic: {url: "http://web:8080", `), 1), 0o600)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(s.dir, "template.yaml"), []byte("spec: {initContainers: "+meshed+"}\n"), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s site) tuneByJob(t *testing.T, args ...string) (code int, printed string) {
	t.Helper()
	return s.run(t, append([]string{"tune", s.object, "--yes", "-f", "scenarios.yaml", "--load-from", "job", "--image", kube.PlimsollImage}, args...)...)
}

// liveHits is how many hits the live Pods have had. The API server asks from the node's address, which no proxy stops.
func (s site) liveHits(t *testing.T) (sum int) {
	t.Helper()
	for _, pod := range s.pods(t) {
		_, rest, _ := strings.Cut(s.Kubectl(t, "get", "--raw", "/api/v1/namespaces/"+s.ns+"/pods/"+pod.Name+":8080/proxy/metrics"), "\nhits_total ")
		var n int
		if _, err := fmt.Sscan(rest, &n); err != nil {
			t.Fatalf("the requests of %s: %v", pod.Name, err)
		}
		sum += n
	}
	return sum
}

// playControlPlane redirects the connections of each Pod to its proxy, and from then on tells that each change of the Services.
func (s site) playControlPlane(t *testing.T) {
	t.Helper()
	var proxies sync.Map
	s.inEachPod(t, redirected, func(_ context.Context, pod corev1.Pod) { proxies.Store(pod.Name, true) })
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	var telling sync.WaitGroup
	telling.Go(func() {
		told := map[string]string{}
		for client := (http.Client{Timeout: time.Second}); ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
			pods, err := s.Clients.CoreV1().Pods(s.ns).List(ctx, metav1.ListOptions{})
			services, err2 := s.Clients.CoreV1().Services(s.ns).List(ctx, metav1.ListOptions{})
			if err != nil || err2 != nil {
				continue
			}
			now := string(routes(services.Items, pods.Items))
			for _, pod := range pods.Items {
				if _, ok := proxies.Load(pod.Name); !ok || told[pod.Name] == now || pod.Status.PodIP == "" || pod.DeletionTimestamp != nil {
					continue
				}
				if reply, err := client.Post("http://"+pod.Status.PodIP+":15020", "application/json", strings.NewReader(now)); err == nil {
					told[pod.Name] = now
					_ = reply.Body.Close()
				}
			}
		}
	})
	t.Cleanup(func() { stop(); telling.Wait() })
}

// routes are the Services as test/kube/mesh reads them.
func routes(services []corev1.Service, pods []corev1.Pod) []byte {
	all := []map[string]any{}
	for _, service := range services {
		port := service.Spec.Ports[0]
		route := map[string]any{"Name": service.Name, "IP": service.Spec.ClusterIP, "Port": fmt.Sprint(port.Port), "HTTP": strings.HasPrefix(port.Name, "http")}
		for _, pod := range pods {
			if pod.Status.PodIP != "" && pod.DeletionTimestamp == nil && labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(pod.Labels)) {
				route["Endpoint"] = net.JoinHostPort(pod.Status.PodIP, port.TargetPort.String())
			}
		}
		all = append(all, route)
	}
	text, _ := json.Marshal(all) // plain maps
	return text
}

// redirected sends a Pod's connections on port 8080 through its proxy, but for the proxy's own and the kubelet's.
func redirected(pod corev1.Pod) string {
	if pod.Status.PodIP == "" {
		return ""
	}
	return "*nat\n-A PREROUTING -p tcp --dport 8080 ! -s " + kubeletOf(pod) + " -j REDIRECT --to-ports 15006\n" +
		"-A OUTPUT -p tcp --dport 8080 ! -d 127.0.0.1 -m owner ! --uid-owner 1337 -j REDIRECT --to-ports 15001\nCOMMIT\n"
}

// kubeletOf is where its probes come from: the first address of the Pods' network.
func kubeletOf(pod corev1.Pod) string {
	return pod.Status.PodIP[:strings.LastIndex(pod.Status.PodIP, ".")+1] + "1"
}

// inEachPod keeps rules for iptables-restore in the network of each Pod until the test ends. "" changes nothing. done is
// called after each change.
func (s site) inEachPod(t *testing.T, rules func(corev1.Pod) string, done func(context.Context, corev1.Pod)) {
	t.Helper()
	if s.Cgroup == "" {
		t.Skip("the Pods are on another machine")
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	var watching sync.WaitGroup
	watching.Go(func() {
		inForce := map[string]string{}
		for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
			pods, err := s.Clients.CoreV1().Pods(s.ns).List(ctx, metav1.ListOptions{})
			if err != nil {
				continue
			}
			for _, pod := range pods.Items {
				text := rules(pod)
				if text == "" || inForce[pod.Name] == text {
					continue
				}
				network := kube.PodNetwork(pod.Name)
				if network == "" {
					continue // it has no process yet
				}
				cmd := exec.CommandContext(ctx, "nsenter", "--net="+network, "iptables-restore")
				cmd.Stdin = strings.NewReader(text)
				if cmd.Run() == nil { // else the Pod has just ended
					inForce[pod.Name] = text
					done(ctx, pod)
				}
			}
		}
	})
	t.Cleanup(func() { stop(); watching.Wait() })
}

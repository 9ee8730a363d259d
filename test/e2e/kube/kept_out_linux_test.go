package kube

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/kube"
)

const (
	denied = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: default-deny}
spec: {podSelector: {}, policyTypes: [Ingress]}
`
	allowed = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: load-tests}
spec: {podSelector: {}, ingress: [{from: [{podSelector: {matchLabels: {app.kubernetes.io/managed-by: plimsoll}}}]}]}
`
)

// Where a NetworkPolicy keeps the load out, the run says which before any change, and how to let it in. Then it works.
func TestNetworkPolicy(t *testing.T) {
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.loadPlimsoll(t)
	s.Apply(t, s.ns, denied)
	s.enforcePolicies(t)
	s.write(t, file{Trials: 1, Start: "current"})
	tune := func() (int, string) {
		return s.run(t, "tune", "deploy/web", "--yes", "-n", s.ns, "-f", "scenarios.yaml", "--allow", "consumer", "--load-from", "job", "--image", kube.PlimsollImage)
	}
	code, printed := tune()
	if code != 3 || !strings.Contains(printed, "nothing was changed") || !strings.Contains(printed, "NetworkPolicy default-deny decides who may reach its Pods") {
		t.Errorf("kept out: code %d\n%s", code, printed)
	}
	s.Apply(t, s.ns, allowed)
	code, printed = tune()
	if trials := s.shortSearch(t, 1, code, printed).Trials; trials[0].Observation.Load == nil || trials[0].Observation.Load.Throughput == 0 {
		t.Errorf("let in: %+v\n%s", trials, printed)
	}
}

// meshed is the sidecar that a mesh's webhook would add to a Pod. It becomes ready when connections are redirected to it.
const meshed = `[{name: istio-proxy, image: ` + kube.MeshImage + `, restartPolicy: Always, startupProbe: {tcpSocket: {port: 15021}, periodSeconds: 1, failureThreshold: 60},
  securityContext: {runAsUser: 1337, runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}},
  resources: {requests: {cpu: 10m}, limits: {cpu: 500m, memory: 64Mi}}}]`

// A mesh that allows only its own Pods keeps the load out, and the run says so before any change. A load's Pod in the mesh works.
func TestStrictMesh(t *testing.T) {
	t.Parallel()
	c := shared.Start(t)
	c.Mesh(t)
	s := newUnreadySite(t, "deploy/web", strings.Replace(workloadOf("Deployment", ""), "spec: {terminationGrace", "spec: {initContainers: "+meshed+", terminationGrace", 1))
	s.loadPlimsoll(t)
	s.inEachPod(t, redirected, func(ctx context.Context, pod corev1.Pod) {
		if c, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", pod.Status.PodIP+":15020"); err == nil {
			_ = c.Close()
		}
	})
	s.awaitReady(t)
	s.write(t, file{Trials: 1, Start: "current"})
	tune := func(args ...string) (int, string) {
		return s.run(t, append([]string{"tune", "deploy/web", "--yes", "-n", s.ns, "-f", "scenarios.yaml", "--allow", "consumer", "--load-from", "job", "--image", kube.PlimsollImage}, args...)...)
	}
	code, printed := tune()
	if code != 3 || !strings.Contains(printed, "nothing was changed") || !strings.Contains(printed, "service mesh (istio-proxy)") {
		t.Errorf("kept out: code %d\n%s", code, printed)
	}
	template := filepath.Join(s.dir, "template.yaml")
	if err := os.WriteFile(template, []byte("spec: {initContainers: "+meshed+"}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	code, printed = tune("--pod-template", template)
	if trials := s.shortSearch(t, 1, code, printed).Trials; trials[0].Observation.Load == nil || trials[0].Observation.Load.Throughput == 0 {
		t.Errorf("in the mesh: %+v\n%s", trials, printed)
	}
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

// enforcer is kube-network-policies, with the rights of its own install.yaml.
const enforcer = `
apiVersion: v1
kind: ServiceAccount
metadata: {name: policies}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: policies}
spec:
  selector: {matchLabels: {app: policies}}
  template:
    metadata: {labels: {app: policies}}
    spec:
      hostNetwork: true
      serviceAccountName: policies
      containers:
      - name: main
        image: ` + kube.PoliciesImage + `
        args: [--hostname-override=$(NODE)]
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        securityContext: {runAsUser: 0, capabilities: {add: [NET_ADMIN]}}
`

// enforcePolicies has kube-network-policies decide on each new connection to port 8080. Its own rules send the packets to it by
// nftables' queue, which not every kernel has; here iptables does.
func (s site) enforcePolicies(t *testing.T) {
	t.Helper()
	s.Policies(t)
	ns := s.Namespace(t, nil)
	binding := "policies-" + ns
	s.Kubectl(t, "create", "clusterrolebinding", binding, "--clusterrole=view", "--serviceaccount="+ns+":policies")
	t.Cleanup(func() { s.Kubectl(t, "delete", "clusterrolebinding", binding) })
	s.Apply(t, ns, enforcer)
	network := s.NodeNetwork(t)
	rule := func(change string) {
		command := "iptables -t mangle " + change + " POSTROUTING -p tcp --dport 8080 -m conntrack --ctstate NEW -m owner ! --uid-owner 0 -j NFQUEUE --queue-num 100 --queue-bypass"
		if out, err := exec.Command("nsenter", append([]string{"--net=" + network}, strings.Fields(command)...)...).CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", command, err, out)
		}
	}
	rule("-A")
	t.Cleanup(func() { rule("-D") })
	kube.Await(t, "the policies in force", func(ctx context.Context) bool {
		c, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", s.pods(t)[0].Status.PodIP+":8080")
		if err == nil {
			_ = c.Close()
		}
		return err != nil
	})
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

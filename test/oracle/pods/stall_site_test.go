package pods

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
	"github.com/plimsoll/plimsoll/trial"
)

const appsFolder = "test/oracle/apps/"

// stallSite is an application with a database server of its own. Each Deployment of it gets a namespace.
type stallSite struct {
	service
	app   catalog.Stalled
	t     *testing.T
	start starter
	// These are set by startDatabase.
	database *proof
	address  string
	// objects are those of the whole overlay, in YAML.
	objects []string
}

func newStallSite(t *testing.T, start starter, app catalog.Stalled) *stallSite {
	return &stallSite{service: service{name: app.Name}, app: app, t: t, start: start}
}

func (s *stallSite) due(t *testing.T, step string) bool {
	return chosen(*steps, step) && s.result(t, step) == nil
}

// open returns a proof with an empty namespace.
func (s *stallSite) open(t *testing.T) *proof {
	p := s.start(t, held{service: s.service}, "stall")
	must(t, p.ctx.Err())
	p.cluster, p.workload = shared.Start(t), s.name
	p.namespace = p.cluster.Namespace(t, map[string]string{"plimsoll.test/stall": s.name})
	return p
}

// startDatabase starts and fills the database, unless that is done, or the application has none.
func (s *stallSite) startDatabase() {
	if s.database != nil {
		return
	}
	t, p, name := s.t, s.open(s.t), s.app.Database
	overlay := filepath.Join(top, appsFolder, "kustomize/overlays/stall")
	s.database, s.objects = p, strings.Split(p.cluster.Kubectl(t, "kustomize", overlay), "\n---\n")
	if name == "" {
		return
	}
	var server apps.StatefulSet
	must(t, yaml.Unmarshal([]byte(s.applyBeside(p, name)), &server))
	pod := &server.Spec.Template.Spec
	useImage(p, &pod.Containers[0])
	pod.Containers[0].Resources = core.ResourceRequirements{} // the node needs its room for the copies
	pod.Containers[0].VolumeMounts, server.Spec.VolumeClaimTemplates = nil, nil
	pod.Volumes = []core.Volume{{Name: "data"}}
	for _, path := range []string{"mysql", "postgresql"} {
		data := core.VolumeMount{Name: "data", MountPath: "/var/lib/" + path}
		pod.Containers[0].VolumeMounts = append(pod.Containers[0].VolumeMounts, data)
	}
	if s.app.TLS {
		addCertificate(p, pod)
	}
	applyObject(p, &server)
	p.cluster.Kubectl(t, "-n", p.namespace, "rollout", "status", "statefulset/"+name, "--timeout=5m")
	s.address = p.cluster.Kubectl(t, "-n", p.namespace, "get", "pod", name+"-0", "-o", "jsonpath={.status.podIP}")
	s.seed(p)
}

// addCertificate makes a MariaDB offer TLS, with a certificate that it has signed itself.
func addCertificate(p *proof, pod *core.PodSpec) {
	key, certificate := filepath.Join(p.t.TempDir(), "key"), filepath.Join(p.t.TempDir(), "certificate")
	must(p.t, exec.CommandContext(p.ctx, "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes",
		"-subj", "/CN=mariadb", "-keyout", key, "-out", certificate).Run())
	p.cluster.Kubectl(p.t, "-n", p.namespace, "create", "secret", "tls", "tls", "--key", key, "--cert", certificate)
	secret := core.VolumeSource{Secret: &core.SecretVolumeSource{SecretName: "tls"}}
	pod.Volumes = append(pod.Volumes, core.Volume{Name: "tls", VolumeSource: secret})
	c := &pod.Containers[0]
	c.VolumeMounts = append(c.VolumeMounts, core.VolumeMount{Name: "tls", MountPath: "/tls"})
	c.Args = append(c.Args, "--ssl-cert=/tls/tls.crt", "--ssl-key=/tls/tls.key")
}

// seedCPURequest is small, so that a database can be filled on a node that tested services have nearly taken up.
const seedCPURequest scenarios.MilliCPU = 10

// seed runs the application once, beside its database.
func (s *stallSite) seed(p *proof) {
	script := appsFolder + s.name + "/seed.sh"
	if _, err := os.Stat(filepath.Join(top, script)); err != nil {
		return
	}
	small := scenarios.Resources{CPURequest: seedCPURequest, MemoryRequest: 256 * scenarios.MiB,
		MemoryLimit: 2 * scenarios.GiB}
	s.deploy(p, trial.Settings{{Container: s.name, Resources: small}}, "")
	s.awaitReady(p)
	seed := exec.CommandContext(p.ctx, script)
	seed.Dir, seed.Env = top, append(p.cluster.Environment(), "NAMESPACE="+p.namespace)
	if out, err := seed.CombinedOutput(); err != nil {
		p.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	p.cluster.Kubectl(p.t, "-n", p.namespace, "delete", "deploy/"+s.name)
}

// applyBeside applies all settings, and the objects that belong to a workload. It returns the workload itself.
func (s *stallSite) applyBeside(p *proof, name string) (workload string) {
	var beside []string
	for _, text := range s.objects {
		var object meta.PartialObjectMetadata
		must(p.t, yaml.Unmarshal([]byte(text), &object))
		text = strings.Replace(text, "\n  namespace: apps", "", 1)
		switch ours := object.Name == name; {
		case ours && (object.Kind == "Deployment" || object.Kind == "StatefulSet"):
			workload = text
		case object.Kind == "PersistentVolumeClaim", object.Kind == "HorizontalPodAutoscaler": // a side is one new Pod
		case ours, object.Kind == "ConfigMap", object.Kind == "Secret":
			beside = append(beside, text)
		}
	}
	p.cluster.Apply(p.t, p.namespace, strings.Join(beside, "\n---\n"))
	return workload
}

// deploy gives the application the settings, or else the owner's values, and returns those that it has.
// An empty node is the first one.
func (s *stallSite) deploy(p *proof, settings trial.Settings, node string) trial.Settings {
	var d apps.Deployment
	must(p.t, yaml.Unmarshal([]byte(s.applyBeside(p, s.name)), &d))
	pod := &d.Spec.Template.Spec
	if s.app.Database != "" { // the VM has no DNS
		pod.HostAliases = []core.HostAlias{{IP: s.address, Hostnames: []string{s.app.Database}}}
	}
	if node != "" {
		pod.NodeSelector = map[string]string{core.LabelHostname: node}
	}
	c := &pod.Containers[0]
	useImage(p, c)
	if own, found := settings.Of(c.Name); found {
		c.Resources = core.ResourceRequirements{}
		must(p.t, yaml.Unmarshal([]byte(resourcesText(own.Resources)), &c.Resources))
	}
	applyObject(p, &d)
	return trial.Settings{{Container: c.Name, Resources: resourcesOf(c.Resources)}}
}

func resourcesOf(r core.ResourceRequirements) scenarios.Resources {
	cpu := func(q *resource.Quantity) scenarios.MilliCPU { return scenarios.MilliCPU(q.MilliValue()) }
	memory := func(q *resource.Quantity) scenarios.Bytes { return scenarios.Bytes(q.Value()) }
	return scenarios.Resources{CPURequest: cpu(r.Requests.Cpu()), CPULimit: cpu(r.Limits.Cpu()),
		MemoryRequest: memory(r.Requests.Memory()), MemoryLimit: memory(r.Limits.Memory())}
}

// useImage loads the image of the folder that has the container's name.
func useImage(p *proof, c *core.Container) {
	c.Image = p.cluster.LoadFolder(p.t, "app-"+c.Name, appsFolder+c.Name)
	c.WorkingDir, c.Command = "/"+appsFolder+c.Name, []string{"./start.sh"}
}

func applyObject(p *proof, object any) {
	text, err := json.Marshal(object)
	must(p.t, err)
	p.cluster.Apply(p.t, p.namespace, string(text))
}

// awaitReady returns the address of the one Pod.
func (s *stallSite) awaitReady(p *proof) string {
	p.cluster.Kubectl(p.t, "-n", p.namespace, "rollout", "status", "deploy/"+s.name, "--timeout=10m")
	return addressOf(p)
}

func addressOf(p *proof) (address string) {
	kube.Await(p.t, "the address of the Pod", func(context.Context) bool {
		_, name, _ := strings.Cut(p.livePod(), "/")
		pod, err := p.cluster.Clients.CoreV1().Pods(p.namespace).Get(p.ctx, name, meta.GetOptions{})
		must(p.t, err)
		address = fmt.Sprintf("%s:%d", pod.Status.PodIP, pod.Spec.Containers[0].Ports[0].ContainerPort)
		return pod.Status.PodIP != ""
	})
	return address
}

// visited returns a live Pod with the owner's values, which the developer may tune. Its visitors stay for the test.
func (s *stallSite) visited(t *testing.T) *proof {
	p := s.open(t)
	p.loadProgram()
	p.cluster.Kubectl(t, "-n", p.namespace, "create", "rolebinding", developer,
		"--clusterrole=edit", "--user="+developer)
	s.deploy(p, nil, "")
	end := s.visit(p, s.awaitReady(p), 1, nil)
	t.Cleanup(func() { t.Logf("the visitors of the live Pod: %+v", end()) })
	return p
}

package kube

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/built"
)

const (
	VictimImage   = "localhost/victim:1"
	DemoImage     = "localhost/demoservice:1"
	HitterImage   = "localhost/hitter:1"
	PickyImage    = "localhost/picky:1"
	AheadImage    = "localhost/ahead:1"
	PlimsollImage = "localhost/plimsoll:test"
	MeshImage     = "localhost/mesh:1"
	PoliciesImage = "localhost/kube-network-policies:1"
)

// Victim loads the image of test/kube/victim, which can run out of memory, crash or stay unready.
func (c *Cluster) Victim(t *testing.T) {
	t.Helper()
	c.loadOnce(t, VictimImage, func() string { return built.Program(t, "test/kube/victim") })
}

// Mesh loads the image of test/kube/mesh, a proxy with mutual TLS.
func (c *Cluster) Mesh(t *testing.T) {
	t.Helper()
	c.loadOnce(t, MeshImage, func() string { return built.Program(t, "test/kube/mesh") })
}

// Policies loads the image of kube-network-policies.
func (c *Cluster) Policies(t *testing.T) {
	t.Helper()
	if c.dir == "" {
		t.Skip("this test brings its own network policies, to a cluster of ours only")
	}
	c.loadOnce(t, PoliciesImage, func() string { return filepath.Join(build(t, "kube-network-policies"), "kube-network-policies") })
}

func (c *Cluster) Demo(t *testing.T) {
	t.Helper()
	c.loadOnce(t, DemoImage, func() string { return built.Program(t, "demo") })
}

// Hitter loads the image of test/kube/hitter, a load test that is not ours.
func (c *Cluster) Hitter(t *testing.T) {
	t.Helper()
	c.loadOnce(t, HitterImage, func() string { return built.Program(t, "test/kube/hitter") })
}

// Picky loads the image of test/features/picky, which fails the requests of a feature that does not work.
func (c *Cluster) Picky(t *testing.T) {
	t.Helper()
	c.loadOnce(t, PickyImage, func() string { return built.Program(t, "test/features/picky") })
}

// Ahead loads the image of test/kube/ahead, a load Pod's agent whose clock is off.
func (c *Cluster) Ahead(t *testing.T) {
	t.Helper()
	c.loadOnce(t, AheadImage, func() string { return built.Program(t, "test/kube/ahead") })
}

// Plimsoll loads the image of a built plimsoll of the same version as the program that uses it. Only the first program of a test
// package is loaded.
func (c *Cluster) Plimsoll(t *testing.T, program string) {
	t.Helper()
	c.loadOnce(t, PlimsollImage, func() string { return program })
}

// PlimsollAs loads it under another name too.
func (c *Cluster) PlimsollAs(t *testing.T, program, image string) {
	t.Helper()
	c.loadOnce(t, image, func() string { return program })
}

// PlimsollByContent loads the image of a built plimsoll and returns its name. The tag is a hash of the program, so
// that several builds can share a kept cluster.
func (c *Cluster) PlimsollByContent(t *testing.T, program string) (image string) {
	t.Helper()
	content, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	image = fmt.Sprintf("localhost/plimsoll:%.6x", sha256.Sum256(content))
	c.PlimsollAs(t, program, image)
	return image
}

// ImagesCommand returns the words of "ctr images" for the first node, with which a script can tag and remove images.
// On a cluster that was not started here the test skips.
func (c *Cluster) ImagesCommand(t *testing.T) []string {
	t.Helper()
	if len(c.containerds) == 0 {
		t.Skip("images can be tagged on a cluster of ours only")
	}
	return []string{c.ctr, "-a", c.containerds[0], "-n", "k8s.io", "images"}
}

// loadOnce loads the image of a program once per process. On a cluster that was not started here it runs the command in
// PLIMSOLL_LOAD, or skips the test without one.
func (c *Cluster) loadOnce(t *testing.T, image string, program func() string) {
	t.Helper()
	c.loading.Lock()
	defer c.loading.Unlock()
	if c.loaded[image] {
		return
	}
	file := filepath.Join(t.TempDir(), "image.tar")
	loads := c.loads(t, file)
	runAll(t, []string{"go", "run", "github.com/plimsoll/plimsoll/deploy/image", "-name", image, "-out", file, program()})
	runAll(t, loads...)
	c.loaded[image] = true
}

// LoadArchive does what "kind load image-archive" does.
func (c *Cluster) LoadArchive(t *testing.T, file string) {
	t.Helper()
	runAll(t, c.loads(t, file)...)
}

// loads returns the commands that put an archive on every node.
func (c *Cluster) loads(t *testing.T, file string) [][]string {
	t.Helper()
	var loads [][]string
	for _, socket := range c.containerds {
		loads = append(loads, []string{c.ctr, "-a", socket, "-n", "k8s.io", "images", "import", file})
	}
	if load := strings.Fields(os.Getenv("PLIMSOLL_LOAD")); len(loads) == 0 && len(load) > 0 {
		loads = append(loads, append(load, file))
	}
	if len(loads) == 0 {
		t.Skip("PLIMSOLL_LOAD does not say how the cluster of PLIMSOLL_KUBECONFIG gets an image")
	}
	return loads
}

func runAll(t *testing.T, commands ...[]string) {
	t.Helper()
	for _, command := range commands {
		cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // as for the pause image, whose build is in the cache
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", strings.Join(command, " "), err, out)
		}
	}
}

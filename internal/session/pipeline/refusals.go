package pipeline

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// refusal returns why the job could never pass, or would never test a change. It returns nil if no reason is known.
func (p *planner) refusal() error {
	err := cmp.Or(p.refuseImage(), p.refuseLocalImage(), p.refuseFiles(), p.refuseUnbuiltCode())
	if err == nil && p.Kind {
		err = cmp.Or(p.refusePullPolicy(), p.refuseEmptyCluster(), p.refuseMissingDockerfile())
	}
	return err
}

// refuseImage returns an error if the job would not run the image of each commit.
func (p *planner) refuseImage() error {
	image := p.job.Image
	name := deployed.WithoutTag(image)
	switch {
	case name != image && !strings.Contains(image[len(name):], "$"):
		return fmt.Errorf("with a fixed tag, the job would never test the code of a pull request; "+
			"write --set-image %s=%s, and the job adds a tag for each commit", p.job.Container, name)
	case p.Host == "github" && strings.Count(image, "$") > strings.Count(image, "${{"):
		return fmt.Errorf("--set-image: GitHub expands no variable in %s; write the name of the image", image)
	case image == "" && strings.Contains(p.job.Build, "IMAGE"):
		return fmt.Errorf("the job would never test what %q builds; add --set-image CONTAINER=NAME", p.job.Build)
	case image != "" && lacksImage.MatchString(p.job.Build) && !strings.Contains(p.job.Build, "$IMAGE") &&
		!strings.Contains(p.job.Build, "${IMAGE"):
		return fmt.Errorf("the build %q does not get $IMAGE, which your shell may have replaced; "+
			"put the whole command between single quotes, as in -- 'docker build -t $IMAGE .'", p.job.Build)
	}
	return nil
}

// lacksImage matches a build command that has to name its image, or from which a shell has dropped a variable.
var lacksImage = regexp.MustCompile(`\b(docker|podman|nerdctl|buildah) +(image +|buildx +)?(build|push)\b|` +
	`(IMAGE|IMG|TAG)=( |$)| ''( |$)`)

// droppedTag matches a build command from which a shell has dropped the name of the image.
var droppedTag = regexp.MustCompile(` (-t|--tag) +(\.|'')( |$)`)

// refuseImageOnRunner returns an error if the build expects an image's name from a job that tests no manifests.
func (p *planner) refuseImageOnRunner() error {
	if !imageVariable.MatchString(p.job.Build) && !droppedTag.MatchString(p.job.Build) {
		return nil
	}
	return fmt.Errorf("the build %q gets no $IMAGE from a job without manifests; give the manifests and "+
		"--set-image CONTAINER=NAME, or write the image's name from %s into the command", p.job.Build, p.job.File)
}

// refuseSource returns an error if --install-from names a path that the job's runner does not have.
func (p *planner) refuseSource() error {
	from := p.InstallFrom
	home, _ := os.UserHomeDir() // without a home, no path is known to be private
	isPrivate := home != "" && strings.HasPrefix(from, home+"/")
	if isPrivate || strings.HasPrefix(from, "../") || (p.job.IsCommitted() && isIgnored(from)) {
		return fmt.Errorf("--install-from: the job's runner does not have %s; give a URL, or the path of a .tar.gz "+
			"that you commit to this repository", from)
	}
	return nil
}

// localRegistry returns the beginning of an image's name if that means another registry on each machine, or else "".
var localRegistry = regexp.MustCompile(`^(localhost|127(\.\d+){3}|\[::1\])(:\d+)?/`).FindString

// refuseLocalImage returns an error if the job's cluster can't pull an image, because that image is on localhost.
func (p *planner) refuseLocalImage() error {
	isOutOfReach := func(name string) bool {
		return !p.Kind && localRegistry(name) != "" && !p.reachesRegistry(localRegistry(name))
	}
	const otherwise = "; if the job tests in a cluster on this machine, name that cluster with --context"
	if own := image.Choose(p.Cluster.Image, p.Version).Name; isOutOfReach(own) {
		return fmt.Errorf(`another cluster can't pull Plimsoll's image %s; run "plimsoll image --push REGISTRY/NAME", `+
			"and pass that image with --image"+otherwise, own)
	}
	if isOutOfReach(p.job.Image) {
		return fmt.Errorf("another cluster can't pull %s; write --set-image %s=REGISTRY/NAME, or add --kind, which "+
			"needs no registry"+otherwise, p.job.Image, p.job.Container)
	}
	return nil
}

// reachesRegistry reports whether the job's cluster probably has the images of a registry on localhost. It does if the
// manifests pull from that port of their nodes, or if the user has named a cluster on this machine. The current context
// does not count, because the job gets another kubeconfig.
func (p *planner) reachesRegistry(registry string) bool {
	isFromThere := func(c core.Container) bool { return localRegistry(c.Image) == registry }
	if strings.Contains(registry, ":") && slices.ContainsFunc(p.pods()[0].Containers, isFromThere) {
		return true
	}
	kubectl := p.Cluster.Kubectl
	config, err := kubectl.ToRESTConfig()
	return *kubectl.Context+*kubectl.KubeConfig != "" && err == nil && isNearby(config.Host)
}

// isNearby reports whether an API server is on this machine or on one of its own networks, as those of minikube and of
// a local virtual machine are.
func isNearby(server string) bool {
	address, err := url.Parse(server)
	networks, _ := net.InterfaceAddrs() // without them, only the loopback address counts
	return image.IsOnThisMachine(server) || (err == nil && slices.ContainsFunc(networks, func(a net.Addr) bool {
		network, isIP := a.(*net.IPNet)
		return isIP && network.Contains(net.ParseIP(address.Hostname()))
	}))
}

// refuseUnbuiltCode returns an error if the service's folders hold the source of an image that the job would not test.
// A repository that has only manifests needs no image.
func (p *planner) refuseUnbuiltCode() error {
	if p.job.Image != "" {
		return nil
	}
	folders := p.Folders
	if len(folders) == 0 {
		folders = p.scenario.CI.Paths
	}
	list := append([]string{"ls-files", "-z", "--cached", "--others", "--exclude-standard", "--"}, folders...)
	files, _ := git(list...) // without a repository, nothing is known of the code
	for file := range strings.SplitSeq(files, "\x00") {
		if name := filepath.Base(file); name == "Dockerfile" || name == "Containerfile" {
			return fmt.Errorf("the job would never test the code that %q builds; add --set-image CONTAINER=NAME, or "+
				"if the job is to test only the manifests, name their folder with --paths", file)
		}
	}
	return nil
}

// refuseMissingDockerfile returns an error if the job in kind has no way to build its image.
func (p *planner) refuseMissingDockerfile() error {
	if p.job.Image == "" || p.job.Build != "" || input.Exists("Dockerfile") {
		return nil
	}
	return errors.New("the job could never pass, because this folder has no Dockerfile; " +
		"write the command that builds $IMAGE after --")
}

// refuseFiles returns an error if the job's checkout would lack a file, or the scenario file lacks real traffic.
func (p *planner) refuseFiles() error {
	if folder, _ := git("rev-parse", "--show-prefix"); folder != "" { // or no repository
		return fmt.Errorf("the job runs in the top folder of the repository; run init there, with -f %s%s",
			folder, p.job.File)
	}
	if err := p.scenario.refuseRecordedValues(); err != nil {
		return err
	}
	for _, path := range slices.Concat(p.job.Inputs, p.scenario.reads(), []string{p.job.File}) {
		if !filepath.IsLocal(path) {
			return fmt.Errorf("the job can't read %s; name each file by its path within the repository, in the "+
				"command and in %s", path, p.job.File)
		}
		if p.job.Build == "" && isIgnored(path) {
			return fmt.Errorf("the job can't read %s, which Git ignores; commit it, or take a secret from a variable",
				path)
		}
	}
	if missing, found := lists.Find(p.Folders, func(folder string) bool { return !input.Exists(folder) }); found {
		return fmt.Errorf("--paths: there is no folder %s; name folders of the repository, without wildcards", missing)
	}
	if assumed := p.scenario.guessed(p.job.Arguments); len(assumed) > 0 {
		return fmt.Errorf("the job would be red, because %s has a guessed %s; set the real traffic there and delete "+
			"traffic.assumed, or run check with --path and --rate",
			p.job.File, strings.Join(assumed, " and "))
	}
	return nil
}

// isIgnored reports whether Git ignores the file at path. A file that Git tracks is not ignored.
func isIgnored(path string) bool {
	return exec.Command("git", "check-ignore", "--quiet", "--", path).Run() == nil
}

// refuseRecordedValues returns an error if s names recorded values that the user has not chosen to add to Git.
func (s scenario) refuseRecordedValues() error {
	isKeptOut := func(path string) bool { return scenarios.IsRecorded(path) && isIgnored(path) }
	if path, found := lists.Find(s.files, isKeptOut); found {
		return fmt.Errorf("the job can't read %s, which Git ignores because recorded values may be personal; %s",
			path, scenarios.DataForJob)
	}
	return nil
}

// pods returns the Pod of the workload, followed by the Pods that the test brings along.
func (p *planner) pods() []core.PodSpec {
	template, _ := kubernetes.PodTemplate(*p.Next.Workload) // reading the release has checked it
	all := []core.PodSpec{template.Spec}
	for _, t := range p.Next.Brought() {
		all = append(all, t.Pod().Spec)
	}
	return all
}

// refusePullPolicy returns an error if a node of kind would try to pull the image that the job has built.
func (p *planner) refusePullPolicy() error {
	pods := p.pods()
	tested, isBuilt := deployed.FindContainer(pods[0], p.job.Container)
	for _, pod := range pods {
		for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
			getsImage := isBuilt && deployed.WithoutTag(c.Image) == deployed.WithoutTag(tested.Image)
			if getsImage && c.ImagePullPolicy == core.PullAlways && !p.isPatched() {
				return fmt.Errorf("container %s has imagePullPolicy: Always, and the image of a job in kind is in no "+
					"registry; use IfNotPresent, as with --set image.pullPolicy=IfNotPresent for most charts", c.Name)
			}
		}
	}
	return nil
}

// isPatched reports whether the scenario file changes the Pod of the copy, so that the manifests do not tell all.
func (p *planner) isPatched() bool { return p.scenario.Workload.CopyPatch.Reveal() != "" }

// refuseEmptyCluster returns an error if the test needs an object that a new cluster does not have.
func (p *planner) refuseEmptyCluster() error {
	var missing []string
	if !p.isPatched() {
		missing = p.Next.MissingInEmptyCluster(p.job.Namespace)
	}
	headers, _ := p.HeadersWith(p.scenario.Workload) // describe has reported the error
	for _, h := range headers {
		if _, secret := h.Place(); secret != "" && p.ValueInManifests(h) == "" {
			missing = append(missing, "Secret "+secret+", for the header "+h.Name())
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return fmt.Errorf("the job could never pass, because the cluster on the runner is empty, and the test needs:\n"+
		"  %s\nAdd these to the manifests, or bring them with --with", strings.Join(missing, "\n  "))
}

package pulls

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
)

// service is a folder of test/oracle/pulls/services.
type service struct {
	name string
	// usual has the resources and options of the service in most cases. services/README.md has the measured usage.
	usual version
	// optionsVariable is the variable from which the runtime reads its options.
	optionsVariable string
	hasDatabase     bool
	// rate is the number of HTTP requests a second. It is 50 if it is 0.
	rate int
}

var services = []service{
	{name: "nodejs", usual: version{cpu: "180m"}, optionsVariable: "NODE_OPTIONS", hasDatabase: true},
	{name: "go", usual: version{cpu: "75m"}, optionsVariable: "GOMEMLIMIT"},
	{name: "python", usual: version{cpu: "180m"}, optionsVariable: "GUNICORN_CMD_ARGS"},
	{
		name: "java", usual: version{cpu: "120m", options: "-XX:MaxRAMPercentage=60"},
		optionsVariable: "JAVA_TOOL_OPTIONS",
	},
	{name: "fastify", usual: version{cpu: "130m", memory: "192Mi"}, optionsVariable: "NODE_OPTIONS"},
	{name: "gohtml", usual: version{cpu: "80m", memory: "128Mi"}, optionsVariable: "GOMEMLIMIT"},
	{name: "express", usual: version{cpu: "120m"}, optionsVariable: "NODE_OPTIONS"},
	{name: "gootel", usual: version{cpu: "75m"}, optionsVariable: "GOMEMLIMIT"},
	{name: "fastapi", usual: version{cpu: "110m"}, optionsVariable: "WEB_CONCURRENCY"},
	{
		name: "tomcat", usual: version{cpu: "150m", memory: "192Mi", options: "-XX:MaxRAMPercentage=50"},
		optionsVariable: "JAVA_TOOL_OPTIONS",
	},
	{name: "nextjs", usual: version{cpu: "400m", memory: "384Mi"}, rate: 10},
	{name: "ruby", usual: version{cpu: "200m", memory: "384Mi"}},
	{name: "php", usual: version{cpu: "100m"}},
	{name: "dotnet", usual: version{cpu: "200m", memory: "384Mi"}},
}

// version is what a branch says of a service. An empty field changes nothing.
type version struct {
	// release is the value of RELEASE, and options is the value of the service's optionsVariable.
	release, options string
	// runtime is the argument of the service's install.sh. Without one, the image has this machine's runtime.
	runtime string
	// cpu and memory are the requests, and limit is the memory limit.
	cpu, memory, limit string
	// module is a line of the service's modules.txt, which names one version of a package.
	module string
	// readOnly is true if the container has a read-only root file system.
	readOnly bool
}

// with returns the version after a change.
func (v version) with(change version) version {
	return version{
		release:  cmp.Or(change.release, v.release),
		options:  cmp.Or(change.options, v.options),
		runtime:  cmp.Or(change.runtime, v.runtime),
		cpu:      cmp.Or(change.cpu, v.cpu),
		memory:   cmp.Or(change.memory, v.memory),
		limit:    cmp.Or(change.limit, v.limit),
		module:   cmp.Or(change.module, v.module),
		readOnly: change.readOnly || v.readOnly,
	}
}

// service returns the service with which the name of the case begins.
func (p pullRequest) service(t *testing.T) service {
	for _, s := range services {
		if strings.HasPrefix(p.name, s.name+"-") {
			return s
		}
	}
	t.Fatalf("the name of the case %s begins with no service", p.name)
	return service{}
}

// versions returns the versions of the target branch and of the pull request.
func (p pullRequest) versions(t *testing.T) (before, after version) {
	before = version{release: "none", memory: "160Mi", limit: "512Mi"}.with(p.service(t).usual).with(p.before)
	return before, before.with(p.after)
}

// folder returns the path of the service's source, from the root of the repository and of its image.
func (s service) folder() string {
	return "test/oracle/pulls/services/" + s.name
}

// images has the images of this run, by the names that test/oracle/pods/image.sh knows.
type images map[string]string

// databaseImage is the key of MariaDB in images.
const databaseImage = "app-mariadb"

// imageKey returns the key in images for a version of the service.
func (s service) imageKey(v version) string {
	return "stock-" + s.name + v.runtime
}

// loadImages installs and loads the images of all these cases. That would disturb a running job, so it comes first.
func loadImages(t *testing.T, cluster *kube.Cluster, due []pullRequest) images {
	loaded := images{}
	load := func(key, folder, runtime string) {
		if loaded[key] != "" {
			return
		}
		if printed, err := kube.RunScript(t, folder+"/install.sh", runtime); err != nil {
			t.Fatalf("installing %s: %v\n%s", key, err, printed)
		}
		loaded[key] = cluster.LoadFolder(t, key, folder)
	}
	for _, p := range due {
		if p.large != nil {
			for _, name := range append([]string{p.large.name}, p.large.dependencies...) {
				cluster.App(t, name)
			}
			continue
		}
		s := p.service(t)
		before, after := p.versions(t)
		load(s.imageKey(before), s.folder(), before.runtime)
		load(s.imageKey(after), s.folder(), after.runtime)
		if s.hasDatabase {
			load(databaseImage, "test/oracle/apps/mariadb", "")
		}
	}
	return loaded
}

// manifests returns the Deployment and the Service of a version.
func (s service) manifests(t *testing.T, v version, image string) string {
	env := map[string]string{"MODULE": v.module, "API_TOKEN": marked}
	if s.hasDatabase {
		env["DB_HOST"] = "db"
	}
	if v.options != "" {
		env[s.optionsVariable] = v.options
	}
	return render(t, "stock.yaml", map[string]any{
		"Image": image, "Folder": s.folder(), "Release": v.release, "Env": env,
		"CPU": v.cpu, "Memory": v.memory, "Limit": v.limit, "ReadOnly": v.readOnly,
	})
}

// scenarioFile returns the scenario file of the service.
func (s service) scenarioFile(t *testing.T) string {
	text := readFile(t, "testdata/stock.plimsoll.yaml")
	return strings.ReplaceAll(text, "50/s", fmt.Sprintf("%d/s", cmp.Or(s.rate, 50)))
}

// databaseManifests returns a MariaDB with 500 products, behind the Service db.
func databaseManifests(t *testing.T, loaded images) string {
	return render(t, "database.yaml", map[string]any{
		"Image": loaded[databaseImage], "SQL": readFile(t, "services/nodejs/products.sql"),
	})
}

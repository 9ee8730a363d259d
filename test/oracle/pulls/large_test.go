package pulls

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// application is a large program that others wrote. Its job brings the database along.
type application struct {
	// name is that of its Deployment, of its container, and of its folder in test/oracle/apps.
	name string
	// dependencies are the other folders in test/oracle/apps whose images it needs, and with is the value of --with.
	dependencies []string
	with         string
	// path gets rate HTTP requests a second.
	path string
	rate int
}

// largeCases change nothing in an application that warms up for minutes.
var largeCases = []pullRequest{
	unchangedIn(application{"gitea", []string{"postgresql", "redis"}, "postgresql,redis,migrate", "/explore/users", 10}),
	unchangedIn(application{"wordpress", []string{"mariadb"}, "mariadb,posts", "/wp-json/wp/v2/users", 5}),
	unchangedIn(application{"mediawiki", []string{"postgresql"}, "postgresql", "/wiki/Main_Page", 2}),
	unchangedIn(application{"redmine", []string{"mariadb"}, "mariadb", "/login", 5}),
}

// unchangedIn returns a pull request that changes nothing in the application.
func unchangedIn(a application) pullRequest {
	return pullRequest{name: a.name + "-same", kind: unchanged, large: &a}
}

// largeTraffic is the scenario file of an application. Its startup is the shortest that Plimsoll writes into a file.
const largeTraffic = `version: 1
workload: {kind: kubernetes, object: deploy/%[1]s, port: 8080, startup: 2m, containers: [{name: %[1]s}]}
traffic:
  headers: {X-Customer: {value: %[4]s, secret: true}}
  hits: [{name: page, path: %[2]s}]
scenarios:
  - {name: soak, kind: soak, rate: %[3]d/s, warmup: auto, for: auto}
slos: [p99 < 2s, errors < 1%%]
`

// writeFiles writes the manifests, the scenario file and the Dockerfile of the application into a repository.
func (a application) writeFiles(t *testing.T, dir string) {
	const throwaway = "../../e2e/kube/testdata/with/"
	manifests := filepath.Join(dir, "k8s")
	switch a.name {
	case "gitea":
		must(t, os.CopyFS(manifests, os.DirFS(throwaway+"gitea")))
	case "wordpress":
		must(t, os.CopyFS(manifests, os.DirFS(throwaway+"wordpress")))
		writeFile(t, filepath.Join(manifests, "posts.yaml"), readFile(t, throwaway+"wordpress-posts.yaml"))
	default:
		must(t, os.CopyFS(manifests, os.DirFS("../apps/kustomize/base")))
		writeFile(t, filepath.Join(manifests, "kustomization.yaml"), readFile(t, "testdata/large/"+a.name+".yaml"))
	}
	writeFile(t, filepath.Join(dir, a.name+".plimsoll.yaml"), fmt.Sprintf(largeTraffic, a.name, a.path, a.rate, marked))
	writeFile(t, filepath.Join(dir, "Dockerfile"), "FROM localhost/app-"+a.name+":test\n")
}

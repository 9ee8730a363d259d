// Package ci knows GitHub and GitLab. It writes their pipelines for "plimsoll init --ci", reads what they tell a job
// about a pull request, and calls their APIs.
package ci

import (
	"embed"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/plimsoll/plimsoll/internal/display/shell"
)

//go:embed templates
var templates embed.FS

// StartKind is the script with which a job starts kind on the runner.
//
//go:embed kind.sh
var StartKind string

// Header is a part of the comment at the top of every pipeline.
const Header = `Written by "plimsoll init --ci `

// Hosts returns the hosts for which a pipeline can be written.
func Hosts() []string { return []string{"github", "gitlab"} }

// The modes of a pipeline. The first three test each pull request, and say where the service runs.
const (
	Cluster = "cluster"
	Kind    = "kind"
	Runner  = "runner"
	Weekly  = "weekly"
)

// Test is what a pipeline passes to "plimsoll job" as arguments.
type Test struct {
	Mode string
	// File is the scenario file in the repository.
	File string
	// Container gets the image that the job builds. It is empty if the manifests name the image.
	Container string
	// Namespace is created in kind. For Weekly it is the namespace to scan, and empty for all.
	Namespace string
	// Inputs are the files and folders that the test reads besides File. Secrets are the variables that it reads.
	Inputs, Secrets []string
}

// Pipeline describes the file that init writes. Most of its methods are for the templates.
type Pipeline struct {
	Test
	Host string
	// From is Plimsoll's Git address, or the URL or the path of a .tar.gz with the program. It is empty for a published
	// release. Version is the tag of that release, or the commit to build. It is empty for the default branch of From.
	From, Version string
	// Arguments are those of check, or for Weekly those of scan. Each is quoted for a shell, and follows a space.
	Arguments string
	// Build is the shell command that builds the service, and Image is the name of its image. Both may be empty.
	Build, Image string
	// HasSubmodules is true if the repository has submodules, which may need a token.
	HasSubmodules bool
}

// actions has the commit of the latest release of each of GitHub's actions.
var actions = map[string]string{
	"cache":             "55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0",
	"checkout":          "3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1",
	"download-artifact": "9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2",
	"upload-artifact":   "cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2",
}

// Text returns the file of the pipeline. It refuses line breaks, and text that GitHub would take for an expression.
func (p Pipeline) Text() (string, error) {
	written := p.Arguments + p.From + p.job()
	if strings.Contains(written, "${{") || strings.ContainsAny(written, "\r\n") {
		return "", errors.New("a pipeline can't hold a line break or ${{ in its arguments; edit the file yourself")
	}
	name := p.Host + ".yml"
	if p.Mode == Weekly {
		name = "weekly_" + name
	}
	text, err := p.Script(name, 0)
	return text + "\n", err
}

// unwanted matches the lines that "only" has marked.
var unwanted = regexp.MustCompile("(?m)^.*\x00\n")

// Script returns a filled template, whose lines after the first are indented by so many spaces. A line of a template
// that ends in "only X" is left out unless X is true.
func (p Pipeline) Script(name string, indent int) (string, error) {
	functions := template.FuncMap{
		"word": shell.Word,
		"uses": func(action string) string {
			repository, _, _ := strings.Cut(action, "/")
			return "actions/" + action + "@" + actions[repository]
		},
		"only": func(condition any) string {
			if holds, _ := template.IsTrue(condition); !holds {
				return "\x00"
			}
			return ""
		},
		"quote": func(command string) string {
			if p.Host == "gitlab" { // which would expand the variables itself
				command = strings.ReplaceAll(command, "$", "$$")
			}
			return strconv.Quote(command)
		},
	}
	var text strings.Builder
	empty := template.New(name).Delims("<%", "%>").Funcs(functions)
	err := template.Must(empty.ParseFS(templates, "templates/"+name)).Execute(&text, p)
	lines := strings.TrimSpace(unwanted.ReplaceAllString(text.String(), ""))
	return strings.ReplaceAll(lines, "\n", "\n"+strings.Repeat(" ", indent)), err
}

// job returns the command that runs the test.
func (t Test) job() string {
	flags := shell.Flag("file", t.File).With("input", t.Inputs...).With("container", t.Container)
	flags = flags.With("namespace", t.Namespace).With("secret", t.Secrets...)
	return "exec .plimsoll/plimsoll job " + t.Mode + flags.String()
}

// Job returns the command that runs the test, as a value of YAML.
func (t Test) Job() string {
	if strings.ContainsAny(t.job(), ":#") {
		return strconv.Quote(t.job())
	}
	return t.job()
}

// InCluster reports whether the test runs in the user's cluster.
func (t Test) InCluster() bool { return t.Mode == Cluster }

// OnRunner reports whether the service runs on the runner, without a cluster.
func (t Test) OnRunner() bool { return t.Mode == Runner }

// NeedsSecrets reports whether the test can't run for a pull request that gets no secrets.
func (t Test) NeedsSecrets() bool { return t.InCluster() || len(t.Secrets) > 0 }

// Compiles reports whether the pipeline builds Plimsoll from its source.
func (p Pipeline) Compiles() bool {
	path, _, _ := strings.Cut(p.From, "?")
	return p.From != "" && !strings.HasSuffix(path, ".tar.gz")
}

// IsCached reports whether the pipeline keeps the program that it has built. A branch moves, so it is built each time.
func (p Pipeline) IsCached() bool { return p.Compiles() && p.Version != "" }

// IsCommitted reports whether the user's repository holds the program.
func (p Pipeline) IsCommitted() bool {
	return p.From != "" && !p.Compiles() && !strings.Contains(p.From, "://")
}

// NeedsDocker reports whether the job starts kind, or pushes an image to a registry.
func (p Pipeline) NeedsDocker() bool { return p.Mode == Kind || (p.Build != "" && p.Image != "") }

// NamesSecrets reports whether a workflow of GitHub refers to any secret. GitHub sends such secrets to the runner,
// where every action and the code of a pull request could find them, even if no step gets them.
func (p Pipeline) NamesSecrets() bool { return p.NeedsSecrets() || p.HasSubmodules }

// TestJob returns the name of the job that tests on GitHub. A job with secrets is skipped for some pull requests, and
// GitHub takes that for a success. So another job then gets the name of the required check.
func (p Pipeline) TestJob() string {
	if p.NamesSecrets() {
		return "limits_test" + p.Suffix()
	}
	return "limits" + p.Suffix()
}

// OtherSecrets returns the secrets that the job may use besides the kubeconfig.
func (p Pipeline) OtherSecrets() []string {
	names := slices.Clone(p.Secrets)
	if p.InCluster() && p.NeedsDocker() {
		names = append(names, "REGISTRY_USER", "REGISTRY_PASSWORD")
	}
	if p.NamesSecrets() {
		names = append(names, "SUBMODULE_TOKEN")
	}
	return names
}

// NextSteps returns the numbered list of what the user has to do before the job can pass and block a merge.
func (p Pipeline) NextSteps() string {
	steps, _ := p.Script("next.txt", 0) // the tests fill every template
	var text strings.Builder
	for i, step := range strings.Split(steps, "\n* ") {
		fmt.Fprintf(&text, "\n%d. %s", i+1, strings.TrimPrefix(step, "* "))
	}
	return "Next:" + text.String()
}

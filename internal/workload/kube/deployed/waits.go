package deployed

import (
	"path"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// This file reads from a Pod's commands what the Pod waits for as it starts. The Pods and Jobs of a test have other
// names than the live ones, and only the hosts file leads to them, so a wait that asks the API or DNS would never end.

// script returns the command line of the container, followed by the mounted files that the command names.
func (c containerSettings) script() string {
	text := c.line
	for _, file := range c.files {
		if hasWord(c.line, path.Base(file.name)) {
			text += "\n" + c.expand(file.value, anyReference).value
		}
	}
	return text
}

// hasWord reports whether the text has this name, and not only as a part of a longer name.
func hasWord(text, name string) bool {
	return name != "" && strings.Contains(text, name) &&
		regexp.MustCompile(`(^|[^\w-])`+regexp.QuoteMeta(name)+`($|[^\w-])`).MatchString(text)
}

// APIWait is an init container that asks the API whether workloads or Jobs of the manifests are ready.
type APIWait struct {
	Container string
	For       []unstructured.Unstructured
	// OnlyWaits is true if the image is only a tool, and the container leaves no file for another container.
	OnlyWaits bool
	// HasSelector is true if the container finds its objects by their labels.
	HasSelector bool
}

var (
	waitsByAPI = regexp.MustCompile(`(?s)k8s-wait-for|wait_for\.sh|kubernetes-entrypoint|^\S+ job-w[re] |` +
		`\b(kubectl|oc)\b.*\s(wait|rollout)\s|\b(until|while|for)\s.*(\bkubectl\b|/apis/(batch|apps)/)|` +
		`\bkubectl\s.*\b(until|while)\s`)
	aboutJobs     = regexp.MustCompile(`\bjobs?\b|DEPENDENCY_JOBS`)
	labelSelector = regexp.MustCompile(`\s(?:-l|--selector)[= ]*["']?([^\s"']+)`)
	toolImage     = regexp.MustCompile(`kube|k8s|wait|curl|busybox|^(alpine|(ose-|origin-)?cli)\b`)
)

// APIWaits returns the init containers of the Pod that wait for objects of the manifests by asking the API.
func (r *Reader) APIWaits(p PodSettings) (all []APIWait) {
	for _, init := range p.InitContainers {
		c := p.container(init.Name)
		text := c.Image + " " + c.script()
		if kubernetes.IsSidecar(init) || !waitsByAPI.MatchString(text) {
			continue
		}
		text = c.script()
		for _, s := range c.settings {
			if strings.HasPrefix(s.name, "DEPENDENCY_") && s.value != "" { // as kubernetes-entrypoint takes them
				text += " " + s.name + "=" + s.value
			}
		}
		wait := APIWait{Container: c.Name, OnlyWaits: toolImage.MatchString(path.Base(c.Image)) && !p.sharesFiles(init)}
		wait.HasSelector = labelSelector.MatchString(text)
		for _, o := range r.next.Others {
			if r.isAwaited(o, text) {
				wait.For = append(wait.For, o)
			}
		}
		if len(wait.For) > 0 {
			all = append(all, wait)
		}
	}
	return all
}

// isAwaited reports whether o is a workload or a Job that the script names: by its name, by that of its first Pod or of
// its Service, or by a selector of labels.
func (r *Reader) isAwaited(o unstructured.Unstructured, script string) bool {
	isJob := o.GetKind() == Job.Name
	if (!isJob && !kubernetes.IsWorkload(o)) || isJob != aboutJobs.MatchString(script) {
		return false
	}
	template, _ := objects.Of(o.Object).Template() // without one, only the object's own labels count
	for _, m := range labelSelector.FindAllStringSubmatch(script, -1) {
		if s, err := labels.Parse(m[1]); err == nil && s.Matches(labels.Merge(o.GetLabels(), template.Labels)) {
			return true
		}
	}
	script = labelSelector.ReplaceAllStringFunc(script, func(selector string) string {
		_, job, _ := strings.Cut(selector, "job-name=") // the values of other labels are no names
		return " " + job
	})
	isItsService := func(s core.Service) bool { return hasWord(script, s.Name) && Selects(s, objects.Of(o.Object)) }
	return hasWord(script, o.GetName()) || hasWord(script, o.GetName()+"-0") ||
		(!isJob && slices.ContainsFunc(r.next.Services(), isItsService))
}

// sharesFiles reports whether the container can write to an emptyDir that another container of the Pod mounts.
func (p PodSettings) sharesFiles(c core.Container) bool {
	return slices.ContainsFunc(c.VolumeMounts, func(m core.VolumeMount) bool {
		holdsSettings := slices.ContainsFunc(p.Volumes, func(v core.Volume) bool {
			return v.Name == m.Name && (v.ConfigMap != nil || v.Secret != nil || v.Projected != nil)
		})
		return !m.ReadOnly && !holdsSettings && slices.ContainsFunc(p.containers, func(other containerSettings) bool {
			isSame := func(theirs core.VolumeMount) bool { return theirs.Name == m.Name }
			return other.Name != c.Name && slices.ContainsFunc(other.VolumeMounts, isSame)
		})
	})
}

var (
	// dnsLookup matches a command that asks DNS without reading the hosts file, with its arguments.
	dnsLookup = regexp.MustCompile(`(\b(nslookup|dig|drill)|(\b(until|while|if)|!) +host)[ \x00][^;&|\n]*`)
	// lookupWord matches a word of such a command, which may have variables and the output of other commands in it.
	lookupWord = regexp.MustCompile(`(\$\([^)]*\)|\$\{[^}]*\}|[\w$.-])+`)
	// namespaceFile matches the usual way in which a script learns its namespace.
	namespaceFile = regexp.MustCompile(`\$\((cat|<) *\S*/serviceaccount/namespace\)`)
)

// RenameLookups returns the words of a container's command and arguments, with other hosts in their DNS lookups. rename
// gets a host without its cluster domain, and returns the name of another Service of the namespace, or "".
func (r *Reader) RenameLookups(p PodSettings, container string, rename func(host string) string) []string {
	c := p.container(container)
	renameWord := func(word string) string {
		host := c.expand(namespaceFile.ReplaceAllLiteralString(word, r.original.Namespace), anyReference).value
		short, domain, isFull := strings.Cut(strings.ToLower(host), ".svc")
		switch service := rename(short); {
		case service == "":
			return word
		case isFull:
			return service + "." + r.original.Namespace + ".svc" + domain
		default:
			return service
		}
	}
	words := strings.Join(slices.Concat(c.Command, c.Args), "\x00")
	return strings.Split(dnsLookup.ReplaceAllStringFunc(words, func(lookup string) string {
		return lookupWord.ReplaceAllStringFunc(lookup, renameWord)
	}), "\x00")
}

// lookupLoop matches the start of a loop that ends when DNS knows a name.
var lookupLoop = regexp.MustCompile(`\b(until|while +!) +(timeout +\w+ +)?(nslookup|host|drill) `)

// WaitsForDNS reports whether the script of the container has such a loop, and names the Service.
func (p PodSettings) WaitsForDNS(container, service string) bool {
	script := p.container(container).script()
	return lookupLoop.MatchString(script) && hasWord(script, service)
}

// countedLookup matches a DNS lookup whose records are counted.
var countedLookup = regexp.MustCompile(`\b(nslookup|dig|drill) [^;&\n]*\| *(wc -l|grep -c)`)

// CountsDNSRecords reports whether the script of the container counts the addresses that DNS has for a name.
func (p PodSettings) CountsDNSRecords(container string) bool {
	return countedLookup.MatchString(p.container(container).script())
}

// CopyCall is how clearly the settings of a Pod show that the Pod calls the tested workload.
type CopyCall int

const (
	// NoCall means that no setting names the tested workload.
	NoCall CopyCall = iota
	// InSettings means that a variable or a file names the tested workload, which the program may never call.
	InSettings
	// InCommand means that a command names the tested workload.
	InCommand
	// ByClient means that a command gives the name of the tested workload to a client such as curl.
	ByClient
)

// clientCommand matches a command that connects to its arguments, with those arguments.
var clientCommand = regexp.MustCompile(
	`\b(curl|grpcurl|wget|nc|ncat|dockerize|wait-?(for|4x)[\w.-]*)\s(\\\n|[^;&|\n])*`)

// CallOfCopy returns how clearly the Pod calls the tested workload through one of that workload's Services.
func (h Hosts) CallOfCopy(p PodSettings) (call CopyCall) {
	isCopy := func(host string) bool {
		return slices.ContainsFunc(h.Redirects, func(r Redirect) bool {
			return !r.ToThrowaway() && slices.Contains(r.Hostnames, host)
		})
	}
	if slices.ContainsFunc(p.namedHosts(), func(h namedHost) bool { return isCopy(h.name) }) {
		call = InSettings
	}
	for _, c := range p.containers {
		program, _, _ := strings.Cut(path.Base(c.Image), ":")
		for _, command := range clientCommand.FindAllString(program+" "+c.script(), -1) {
			isAddress := func(word string) bool { return isCopy(upTo(strings.Trim(word, `"'`), ":/")) }
			if slices.ContainsFunc(append(strings.Fields(command), HostsIn("", command, false)...), isAddress) {
				return ByClient
			}
		}
		if slices.ContainsFunc(HostsIn("", c.script(), false), isCopy) {
			call = InCommand
		}
	}
	return call
}

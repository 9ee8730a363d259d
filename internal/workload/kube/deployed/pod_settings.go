package deployed

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// podSetting is one value that configures a container: an environment variable, a word of the command (named by its
// flag), or a line of a mounted file (named by its key). The value may be secret, so it is compared but never printed.
type podSetting struct {
	container, name, value string
	// secret is true if the value comes from a Secret, and unread if all or a part of the value is not known.
	secret, unread bool
	variable       bool
	// from and to are where the value stands in argument arg, which counts the command too.
	arg, from, to int
	volume, file  string
	// source is like "Secret db" if the whole value is that of key in a ConfigMap or a Secret.
	source, key string
}

// String returns where the setting stands, for messages. It leaves out the value.
func (s podSetting) String() string {
	if s.volume != "" {
		return "file " + s.file + " of volume " + s.volume
	}
	return cmp.Or(s.name, "an argument") + " of container " + s.container
}

// containerSettings holds all settings that the program in a container gets: its variables, its arguments and its
// mounted files.
type containerSettings struct {
	core.Container
	settings []podSetting
	// files has a setting for each mounted file, with the whole text as its value.
	files []podSetting
	// line is the container's command with the values of the variables.
	line string
	// configMaps is the text of the files that the container mounts from ConfigMaps.
	configMaps string
	// unreadEnv are sources of envFrom, which may set any variable. unread are all sources that could not be read.
	unreadEnv, unread []string
}

// variable returns the environment variable with this name, and whether the container has it.
func (c containerSettings) variable(name string) (podSetting, bool) {
	// Variables come first.
	at := slices.IndexFunc(c.settings, func(s podSetting) bool { return !s.variable || s.name == name })
	if at < 0 || !c.settings[at].variable {
		return podSetting{}, false
	}
	return c.settings[at], true
}

// PodSettings holds the settings of all containers of a Pod, with the init containers first.
type PodSettings struct {
	core.PodSpec
	containers []containerSettings
	// Services are those of the namespace, if the user may list them.
	Services []core.Service
}

// container returns the settings of the container with this name, or the zero value if the Pod has no such container.
func (p PodSettings) container(name string) containerSettings {
	found, _ := lists.Find(p.containers, func(c containerSettings) bool { return c.Name == name })
	return found
}

// HasVariable reports whether a container has a variable with this name, from env or from envFrom.
func (p PodSettings) HasVariable(container, name string) bool {
	_, found := p.container(container).variable(name)
	return found
}

// HasUnreadVariables reports whether a container has a source in envFrom that was not read.
func (p PodSettings) HasUnreadVariables(container string) bool {
	return len(p.container(container).unreadEnv) > 0
}

// SecretValues returns the values that the Pod takes from Secrets, so that they can be kept out of a printed log.
// unread names a source of secrets whose values are not known, and is empty if there is none.
func (p PodSettings) SecretValues() (values []string, unread string) {
	for _, c := range p.containers {
		for _, s := range slices.Concat(c.settings, c.files) {
			if s.secret || (s.variable && passwordName.MatchString(nameInWords(s.name))) {
				values = append(values, s.value)
			}
		}
		source, _ := lists.Find(c.unread, func(source string) bool { return strings.HasPrefix(source, SecretKind) })
		unread = cmp.Or(unread, source)
	}
	for _, v := range p.Volumes {
		if v.CSI != nil && strings.Contains(v.CSI.Driver, "secret") {
			unread = cmp.Or(unread, "the secrets of volume "+v.Name)
		}
	}
	return values, unread
}

// longRunning returns the settings of the containers that run as long as the Pod does.
func (p PodSettings) longRunning() []containerSettings {
	return lists.Map(kubernetes.LongRunning(p.PodSpec), func(c core.Container) containerSettings {
		return p.container(c.Name)
	})
}

// SettingSources gives access to the ConfigMaps and Secrets from which Pods take their settings. Each is read once and
// then kept, which is cheap because the API server limits each to 1 MiB.
type SettingSources struct {
	get func(secret bool, name string) (map[string]string, error)
	// services are those of the namespace. servicesKnown is false if the user may not list them.
	services      []core.Service
	servicesKnown bool
	namespace     string
}

// SettingSources returns the ConfigMaps and Secrets of the workload's namespace, and those of the next version's
// manifests as ReadBroughtSource returns them. Other Secrets are read from the cluster only if secrets is true; pass
// true only if a decision needs their values.
func (r *Reader) SettingSources(ctx context.Context, secrets bool) SettingSources {
	api := r.cluster.Typed.CoreV1()
	namespace := r.original.Namespace
	data := map[string]map[string]string{}
	errs := map[string]error{}
	sources := SettingSources{namespace: namespace}
	sources.get = func(secret bool, name string) (map[string]string, error) {
		key := sourceName(secret, name)
		if data[key] != nil || errs[key] != nil {
			return data[key], errs[key]
		}
		switch source, brought, err := r.ReadBroughtSource(ctx, sourceKind(secret), name); {
		case brought:
			data[key] = DataOf(source.Object)
			errs[key] = err
		case !secret:
			m, err := api.ConfigMaps(namespace).Get(ctx, name, meta.GetOptions{})
			if errs[key] = err; err == nil {
				data[key] = map[string]string{}
				maps.Copy(data[key], m.Data)
				for name, value := range m.BinaryData {
					data[key][name] = string(value)
				}
			}
		case secrets:
			s, err := api.Secrets(namespace).Get(ctx, name, meta.GetOptions{})
			data[key] = map[string]string{}
			errs[key] = err
			if err == nil {
				for name, value := range s.Data {
					data[key][name] = string(value)
				}
			}
		default:
			errs[key] = fmt.Errorf("%s is not read", key)
		}
		return data[key], errs[key]
	}
	if list, err := objects.ListAll(ctx, api.Services(namespace).List); err == nil {
		sources.services = list.Items
		sources.servicesKnown = true
	}
	return sources
}

// sourceName returns a name such as "Secret db" for messages.
func sourceName(secret bool, name string) string { return sourceKind(secret) + " " + name }

func sourceKind(secret bool) string {
	if secret {
		return SecretKind
	}
	return ConfigMapKind
}

// Resolve returns the settings that the containers of the Pod would get. It resolves variables as the kubelet does: a
// later source of envFrom wins over an earlier one, and env wins over all of them.
func (from SettingSources) Resolve(spec core.PodSpec) PodSettings {
	p := PodSettings{PodSpec: spec, Services: from.services}
	for _, container := range slices.Concat(spec.InitContainers, spec.Containers) {
		c := containerSettings{Container: container}
		read := func(secret bool, name string, optional *bool) (data map[string]string, known bool) {
			data, err := from.get(secret, name)
			known = err == nil || (optional != nil && *optional && apierrors.IsNotFound(err))
			if !known {
				c.unread = append(c.unread, sourceName(secret, name))
			}
			return data, known
		}
		c.addVariables(read, from.namespace)
		c.addWords()
		for _, v := range spec.Volumes {
			if slices.ContainsFunc(c.VolumeMounts, func(m core.VolumeMount) bool { return m.Name == v.Name }) {
				c.addFiles(v, read)
			}
		}
		p.containers = append(p.containers, c)
	}
	return p
}

// readSource is a function that returns the data of a ConfigMap or a Secret. known is false if the source could not be
// read; an optional source that does not exist is known to be empty.
type readSource func(secret bool, name string, optional *bool) (data map[string]string, known bool)

// addVariables adds the container's environment variables to c.settings, first from envFrom and then from env.
// namespace is that of the Pod, or "" if it is not known.
func (c *containerSettings) addVariables(read readSource, namespace string) {
	set := func(name string, s podSetting) {
		s.container = c.Name
		s.name = name
		s.variable = true
		c.settings = append(slices.DeleteFunc(c.settings, func(old podSetting) bool { return old.name == name }), s)
	}
	for _, e := range c.EnvFrom {
		ref := cmp.Or((*core.ConfigMapEnvSource)(e.SecretRef), e.ConfigMapRef, &core.ConfigMapEnvSource{})
		data, known := read(e.SecretRef != nil, ref.Name, ref.Optional)
		source := sourceName(e.SecretRef != nil, ref.Name)
		if !known {
			c.unreadEnv = append(c.unreadEnv, source)
		}
		for _, key := range slices.Sorted(maps.Keys(data)) {
			set(e.Prefix+key, podSetting{value: data[key], secret: e.SecretRef != nil, source: source, key: key})
		}
	}
	for _, v := range c.Env {
		if v.ValueFrom == nil {
			set(v.Name, c.expand(v.Value, kubeletReference))
			continue
		}
		if field := v.ValueFrom.FieldRef; field != nil && field.FieldPath == "metadata.namespace" && namespace != "" {
			set(v.Name, podSetting{value: namespace})
			continue
		}
		var data map[string]string
		ref := cmp.Or((*core.ConfigMapKeySelector)(v.ValueFrom.SecretKeyRef), v.ValueFrom.ConfigMapKeyRef)
		secret := v.ValueFrom.SecretKeyRef != nil
		known := false
		if ref != nil {
			data, known = read(secret, ref.Name, ref.Optional)
		} else if mayHideHost(v) {
			c.unread = append(c.unread, "variable "+v.Name)
		}
		if !known { // the source tells one unread value from another
			set(v.Name, podSetting{value: fmt.Sprintf("$(%x)", v.ValueFrom.String()), unread: true})
		} else if value, has := data[ref.Key]; has {
			set(v.Name, podSetting{value: value, secret: secret, source: sourceName(secret, ref.Name), key: ref.Key})
		}
	}
}

// mayHideHost reports whether a variable that comes from neither a ConfigMap nor a Secret may name a dependency. A file
// may hold anything, and so may a source that only a newer Kubernetes knows. Labels and annotations mostly tell the
// Pod's monitoring what the Pod is called, so they count only under a name such as DB_HOST.
func mayHideHost(v core.EnvVar) bool {
	if field := v.ValueFrom.FieldRef; field != nil {
		name := nameInWords(v.Name)
		isAddress := hostName.MatchString(name) || (mayHoldHostName.MatchString(name) && !ownName.MatchString(v.Name))
		return isAddress && strings.Contains(field.FieldPath, "[")
	}
	return v.ValueFrom.ResourceFieldRef == nil
}

var (
	// kubeletReference matches $(NAME). anyReference also matches what a shell or Spring replaces, with a default.
	// $$ is an escape.
	kubeletReference = regexp.MustCompile(`\$\$|\$\(([\w.-]+)\)`)
	anyReference     = regexp.MustCompile(`\$\$|\$\(([\w.-]+)\)|\$(\w+)|\$\{(\w+)(?::?[-=]?([^}]*))\}`)
	commandWord      = regexp.MustCompile(`[^\s;&|]+`)
	// namedWord matches a word that has a name of its own: --broker=URL, -Qmail, or REDIS_URL=URL in a script.
	namedWord = regexp.MustCompile(`^["']?(?:(-*[A-Za-z_][\w.-]*)=|(-Q)|(-[bq])\w+://|(-q)(?:[^u]|u[^ei]))`)
	// mayHoldAddress keeps the few lines of a large file that may have an address.
	mayHoldAddress = regexp.MustCompile(`(?i)host|addr|server|broker|seed|dns|redis|amqp|rabbit|kafka|://|:\d{4}`)
	fileLine       = regexp.MustCompile(`^[\s"'-]*(?:export )?([\w.-]+)["']?\s*[:=]\s*["']?(.*?)["',]*$`)
)

// expand returns a setting whose value is text, with each reference replaced by the value of the variable that it
// names. The setting is secret or unread if one of those variables is. Only the variables that were added so far are
// known.
func (c containerSettings) expand(text string, references *regexp.Regexp) (s podSetting) {
	s.value = references.ReplaceAllStringFunc(text, func(reference string) string {
		m := anyReference.FindStringSubmatch(reference)
		v, known := c.variable(m[1] + m[2] + m[3])
		switch {
		case reference == "$$":
			return "$"
		case !known && m[4] != "":
			return m[4]
		case !known: // the image or a Service may set it
			v = podSetting{value: reference, unread: true}
		}
		s.secret = s.secret || v.secret
		s.unread = s.unread || v.unread
		return v.value
	})
	return s
}

// addWords adds the words of the container's command and arguments to c.settings, each named by the flag before it. It
// also splits a script, as in sh -c, into words.
func (c *containerSettings) addWords() {
	flag := ""
	args := slices.Concat(c.Command, c.Args)
	c.line = c.expand(strings.Join(args, " "), anyReference).value
	for arg, text := range args {
		for _, at := range commandWord.FindAllStringIndex(text, -1) {
			if m := namedWord.FindStringSubmatch(text[at[0]:at[1]]); m != nil {
				flag = m[1] + m[2] + m[3] + m[4]
				at[0] += strings.Index(m[0], flag) + len(flag) + min(len(m[1]), len("="))
			} else if text[at[0]] == '-' {
				flag = text[at[0]:at[1]]
				continue
			}
			word := strings.Trim(text[at[0]:at[1]], `"'\`)
			if word == "" {
				continue
			}
			s := c.expand(word, anyReference)
			s.container = c.Name
			s.name = flag
			s.arg = arg
			s.from = at[0] + strings.Index(text[at[0]:], word)
			s.to = s.from + len(word)
			flag = ""
			c.settings = append(c.settings, s)
		}
	}
}

// vaultDriver is the CSI driver whose volumes are dependencies in a cloud, and not unread sources.
const vaultDriver = "secrets-store.csi.k8s.io"

// addFiles adds to c.settings those lines of the volume's ConfigMaps and Secrets that may hold an address. It also
// adds the whole files to c.files, and appends the text of the ConfigMaps to c.configMaps.
func (c *containerSettings) addFiles(v core.Volume, read readSource) {
	add := func(secret bool, name string, items []core.KeyToPath, optional *bool) {
		data, _ := read(secret, name, optional)
		for _, file := range slices.Sorted(maps.Keys(data)) {
			item, isListed := lists.Find(items, func(i core.KeyToPath) bool { return i.Key == file })
			if isBinary := strings.ContainsRune(data[file], 0); isBinary || (len(items) > 0 && !isListed) {
				continue
			}
			c.files = append(c.files, podSetting{
				container: c.Name, name: cmp.Or(item.Path, file), value: data[file], secret: secret,
				volume: v.Name, file: file, source: sourceName(secret, name), key: file,
			})
			if !secret {
				c.configMaps += data[file] + "\n"
			}
			for line := range strings.Lines(data[file]) {
				key := file
				value := strings.TrimSpace(line)
				if !mayHoldAddress.MatchString(value) || value[0] == '#' {
					continue
				}
				m := fileLine.FindStringSubmatch(value)
				if m != nil && !strings.HasPrefix(m[2], "//") && strings.Trim(m[2], "0123456789") != "" {
					key = m[1]
					value = m[2]
				}
				if s := c.expand(value, anyReference); !s.unread {
					c.settings = append(c.settings, podSetting{
						container: c.Name, name: key, value: s.value, secret: secret, volume: v.Name, file: file,
					})
				}
			}
		}
	}
	sources := cmp.Or(v.Projected, &core.ProjectedVolumeSource{}).Sources
	if m := v.ConfigMap; m != nil {
		add(false, m.Name, m.Items, m.Optional)
	} else if s := v.Secret; s != nil {
		add(true, s.SecretName, s.Items, s.Optional)
	} else if v.CSI != nil && strings.Contains(v.CSI.Driver, "secret") && v.CSI.Driver != vaultDriver {
		c.unread = append(c.unread, "volume "+v.Name)
	}
	for _, source := range sources {
		if p := cmp.Or((*core.ConfigMapProjection)(source.Secret), source.ConfigMap); p != nil {
			add(source.Secret != nil, p.Name, p.Items, p.Optional)
		}
	}
}

// otherCommands returns a setting for each command that the kubelet runs in the container: those of the probes, and
// that of the hook postStart. A copy has no hook preStop.
func (c containerSettings) otherCommands() (all []podSetting) {
	add := func(name string, action *core.ExecAction) {
		if action != nil {
			all = append(all, podSetting{container: c.Name, name: name, value: strings.Join(action.Command, " ")})
		}
	}
	for _, probe := range []*core.Probe{c.StartupProbe, c.ReadinessProbe, c.LivenessProbe} {
		if probe != nil {
			add("a probe", probe.Exec)
		}
	}
	if c.Lifecycle != nil && c.Lifecycle.PostStart != nil {
		add("postStart", c.Lifecycle.PostStart.Exec)
	}
	return all
}

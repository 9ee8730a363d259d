package kube

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// podSetting is a variable, a word of a command with its flag as the name, or a line of a mounted file with its key as the name.
// Its value is compared, and never printed.
type podSetting struct {
	container, name, value string
	// secret: the value comes from a Secret. unread: all or a part of it is not known.
	secret, unread bool
	variable       bool
	// from and to are where the value stands in argument arg, which counts the command too.
	arg, from, to int
	volume, file  string
}

func (s podSetting) String() string {
	if s.volume != "" {
		return "file " + s.file + " of volume " + s.volume
	}
	return cmp.Or(s.name, "an argument") + " of container " + s.container
}

// containerSettings are all that a container's program is told.
type containerSettings struct {
	core.Container
	settings []podSetting
	// line is its command with the values of the variables.
	line string
	// configMaps is the text of the files that it mounts from ConfigMaps.
	configMaps string
	// unreadEnv are sources of envFrom, which may set any variable. unread are all sources that could not be read.
	unreadEnv, unread []string
}

func (c containerSettings) variable(name string) (podSetting, bool) {
	at := slices.IndexFunc(c.settings, func(s podSetting) bool { return !s.variable || s.name == name }) // variables come first
	if at < 0 || !c.settings[at].variable {
		return podSetting{}, false
	}
	return c.settings[at], true
}

// podSettings have the init containers first.
type podSettings struct {
	core.PodSpec
	containers []containerSettings
	// services are those of the namespace, if the user may list them.
	services []core.Service
}

func (p podSettings) container(name string) containerSettings {
	found, _ := lists.Find(p.containers, func(c containerSettings) bool { return c.Name == name })
	return found
}

func (p podSettings) longRunning() []containerSettings {
	return lists.Map(kubernetes.LongRunning(p.PodSpec), func(c core.Container) containerSettings { return p.container(c.Name) })
}

// settingSources reads each ConfigMap and Secret once. The API server limits each to 1 MiB.
type settingSources struct {
	get      func(secret bool, name string) (map[string]string, error)
	services []core.Service
}

// settingSources leaves Secrets unread unless a decision needs them.
func (k *deployed) settingSources(ctx context.Context, secrets bool) settingSources {
	api, namespace := k.cluster.Typed.CoreV1(), k.original.Namespace
	data, errs := map[string]map[string]string{}, map[string]error{}
	sources := settingSources{get: func(secret bool, name string) (map[string]string, error) {
		key := sourceName(secret, name)
		if o, brought := k.next.source(sourceKind(secret), name); brought {
			return dataOf(o), nil
		}
		switch {
		case data[key] != nil || errs[key] != nil:
		case !secret:
			m, err := api.ConfigMaps(namespace).Get(ctx, name, meta.GetOptions{})
			if errs[key] = err; err == nil {
				data[key] = m.Data
			}
		case secrets:
			s, err := api.Secrets(namespace).Get(ctx, name, meta.GetOptions{})
			if data[key], errs[key] = map[string]string{}, err; err == nil {
				for name, value := range s.Data {
					data[key][name] = string(value)
				}
			}
		default:
			errs[key] = fmt.Errorf("%s is not read", key)
		}
		return data[key], errs[key]
	}}
	if list, err := objects.ListAll(ctx, api.Services(namespace).List); err == nil {
		sources.services = list.Items
	}
	return sources
}

func sourceName(secret bool, name string) string { return sourceKind(secret) + " " + name }

func sourceKind(secret bool) string {
	if secret {
		return secretKind
	}
	return configMapKind
}

// of resolves the settings as the kubelet does: a later source of envFrom wins, and env wins over all of them.
func (from settingSources) of(spec core.PodSpec) podSettings {
	p := podSettings{PodSpec: spec, services: from.services}
	for _, container := range slices.Concat(spec.InitContainers, spec.Containers) {
		c := containerSettings{Container: container}
		read := func(secret bool, name string, optional *bool) (data map[string]string, known bool) {
			data, err := from.get(secret, name)
			if known = err == nil || optional != nil && *optional && apierrors.IsNotFound(err); !known {
				c.unread = append(c.unread, sourceName(secret, name))
			}
			return data, known
		}
		c.addVariables(read)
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

type readSource func(secret bool, name string, optional *bool) (data map[string]string, known bool)

func (c *containerSettings) addVariables(read readSource) {
	set := func(name string, s podSetting) {
		s.container, s.name, s.variable = c.Name, name, true
		c.settings = append(slices.DeleteFunc(c.settings, func(old podSetting) bool { return old.name == name }), s)
	}
	for _, e := range c.EnvFrom {
		ref := cmp.Or((*core.ConfigMapEnvSource)(e.SecretRef), e.ConfigMapRef, &core.ConfigMapEnvSource{})
		data, known := read(e.SecretRef != nil, ref.Name, ref.Optional)
		if !known {
			c.unreadEnv = append(c.unreadEnv, sourceName(e.SecretRef != nil, ref.Name))
		}
		for _, key := range slices.Sorted(maps.Keys(data)) {
			set(e.Prefix+key, podSetting{value: data[key], secret: e.SecretRef != nil})
		}
	}
	for _, v := range c.Env {
		if v.ValueFrom == nil {
			set(v.Name, c.expanded(v.Value, kubeletReference))
			continue
		}
		var data map[string]string
		ref, secret, known := cmp.Or((*core.ConfigMapKeySelector)(v.ValueFrom.SecretKeyRef), v.ValueFrom.ConfigMapKeyRef), v.ValueFrom.SecretKeyRef != nil, false
		if ref != nil {
			data, known = read(secret, ref.Name, ref.Optional)
		}
		if !known { // the source tells one unread value from another
			set(v.Name, podSetting{value: fmt.Sprintf("$(%x)", v.ValueFrom.String()), unread: true})
		} else if value, has := data[ref.Key]; has {
			set(v.Name, podSetting{value: value, secret: secret})
		}
	}
}

var (
	// kubeletReference is $(NAME), and anyReference also what a shell or Spring replaces, with a default. $$ is an escape.
	kubeletReference = regexp.MustCompile(`\$\$|\$\(([\w.-]+)\)`)
	anyReference     = regexp.MustCompile(`\$\$|\$\(([\w.-]+)\)|\$(\w+)|\$\{(\w+)(?::?[-=]?([^}]*))\}`)
	commandWord      = regexp.MustCompile(`[^\s;&|]+`)
	// flagged is a word that has a name of its own: --broker=URL, -Qmail, or REDIS_URL=URL in a script.
	flagged = regexp.MustCompile(`^["']?(?:(-*[A-Za-z_][\w.-]*)=|(-Q)|(-[bq])\w+://|(-q)(?:[^u]|u[^ei]))`)
	// mayName keeps the few lines of a large file that may have an address.
	mayName  = regexp.MustCompile(`(?i)host|addr|server|broker|seed|dns|redis|amqp|rabbit|kafka|://|:\d{4}`)
	fileLine = regexp.MustCompile(`^[\s"'-]*(?:export )?([\w.-]+)["']?\s*[:=]\s*["']?(.*?)["',]*$`)
)

// expanded has the values of the variables so far in place of the references to them.
func (c containerSettings) expanded(text string, references *regexp.Regexp) (s podSetting) {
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
		s.secret, s.unread = s.secret || v.secret, s.unread || v.unread
		return v.value
	})
	return s
}

// addWords also takes the words of a script, as in sh -c.
func (c *containerSettings) addWords() {
	flag, args := "", slices.Concat(c.Command, c.Args)
	c.line = c.expanded(strings.Join(args, " "), anyReference).value
	for arg, text := range args {
		for _, at := range commandWord.FindAllStringIndex(text, -1) {
			if m := flagged.FindStringSubmatch(text[at[0]:at[1]]); m != nil {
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
			s := c.expanded(word, anyReference)
			s.container, s.name, s.arg, s.from = c.Name, flag, arg, at[0]+strings.Index(text[at[0]:], word)
			s.to, flag = s.from+len(word), ""
			c.settings = append(c.settings, s)
		}
	}
}

func (c *containerSettings) addFiles(v core.Volume, read readSource) {
	add := func(secret bool, name string, items []core.KeyToPath, optional *bool) {
		data, _ := read(secret, name, optional)
		for _, file := range slices.Sorted(maps.Keys(data)) {
			if !utf8.ValidString(data[file]) || len(items) > 0 && !slices.ContainsFunc(items, func(i core.KeyToPath) bool { return i.Key == file }) {
				continue
			}
			if !secret {
				c.configMaps += data[file] + "\n"
			}
			for line := range strings.Lines(data[file]) {
				key, value := file, strings.TrimSpace(line)
				if !mayName.MatchString(value) || value[0] == '#' {
					continue
				}
				if m := fileLine.FindStringSubmatch(value); m != nil && !strings.HasPrefix(m[2], "//") && strings.Trim(m[2], "0123456789") != "" {
					key, value = m[1], m[2]
				}
				if s := c.expanded(value, anyReference); !s.unread {
					c.settings = append(c.settings, podSetting{container: c.Name, name: key, value: s.value, secret: secret, volume: v.Name, file: file})
				}
			}
		}
	}
	sources := cmp.Or(v.Projected, &core.ProjectedVolumeSource{}).Sources
	if m := v.ConfigMap; m != nil {
		add(false, m.Name, m.Items, m.Optional)
	} else if s := v.Secret; s != nil {
		add(true, s.SecretName, s.Items, s.Optional)
	}
	for _, source := range sources {
		if p := cmp.Or((*core.ConfigMapProjection)(source.Secret), source.ConfigMap); p != nil {
			add(source.Secret != nil, p.Name, p.Items, p.Optional)
		}
	}
}

package render

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/yamledit"
	"github.com/plimsoll/plimsoll/trial"
)

// Release is a chart with its values.
type Release struct {
	name string
	// Folder is empty if the chart is remote.
	Folder string
	remote remoteChart
	// Layers override the values of the chart, weakest first.
	Layers []Layer
	// noDefaults is true if the layers replace the chart's values.yaml; frozen if an edit of that file would not arrive.
	noDefaults, Frozen bool
	// flags are for "helm template"; after are Flux's postRenderers.
	flags []string
	After []any
	// Set are the values of the user's --set and --set-string, which override all layers.
	Set []trial.HelmValue
}

// Layer is a file of values, or a field of an object that has values. It has both if a generator makes the field from the file.
type Layer struct {
	// File is relative if it lies in a remote chart.
	File   string
	Holder Object
	// Path leads to the values in the holder, or else in the file.
	Path yamledit.Path
	// Key is set if the layer is the one value that "--set" gives this key; asText stands for "--set-string".
	Key                        string
	asText, optional, ReadOnly bool
	// Unseen is true for a file that Git does not see.
	Unseen bool
}

// held is the field of the holder; a string stays a string.
func (l Layer) held() any {
	if n := len(l.Path) - 1; n >= 0 && l.Path[n] == (yamledit.Inside{}) {
		return l.Path[:n].Get(l.Holder.Value)
	}
	return l.Path.Get(l.Holder.Value)
}

// Values returns the Helm values of the layer, with the edits.
func (l Layer) Values(e Edits) any {
	if l.Holder.Value == nil && filepath.IsAbs(l.File) {
		documents, _ := e.Documents(l.File) // the rendering says what is wrong
		return l.Path.Get(First(documents))
	}
	return l.Path.Get(l.Holder.Value)
}

// install makes r a release. If r has a problem, it only may read the files.
func (s *Search) install(r *Root, c *Release) {
	r.Chart = c
	c.Layers = slices.DeleteFunc(c.Layers, func(l Layer) bool { return l.optional && filepath.IsAbs(l.File) && !Exists(l.File) })
	for _, l := range c.Layers {
		if filepath.IsAbs(l.File) {
			r.Reads[l.File] = r.Problem == nil
		}
	}
	if c.Folder == "" {
		return
	}
	facts := s.FactsOf(c.Folder)
	for path := range facts.reads {
		r.Reads[path] = r.Problem == nil
	}
	if facts.usesFiles && r.Parent != nil {
		for _, path := range s.under(c.Folder) {
			r.mayRead(path)
		}
	}
}

// capabilities are the flags for what Argo CD or Kustomize tells a chart about the cluster.
func capabilities(options any) (flags []string) {
	for _, version := range Texts(List(options, "apiVersions")) {
		flags = append(flags, "--api-versions="+version)
	}
	if version := Word(options, "kubeVersion"); version != "" {
		flags = append(flags, "--kube-version="+version)
	}
	if Get(options, "skipSchemaValidation") == true {
		flags = append(flags, "--skip-schema-validation")
	}
	return flags
}

// capabilityFlags returns the flags that tell a chart the version and the APIs of the test's cluster.
func (w Where) capabilityFlags() (flags []string) {
	const perFlag = 100 // systems limit the length of one argument, and of all together
	for versions := range slices.Chunk(w.APIVersions, perFlag) {
		flags = append(flags, "--api-versions="+strings.Join(versions, ","))
	}
	if w.KubeVersion != "" {
		flags = append(flags, "--kube-version="+w.KubeVersion)
	}
	return flags
}

// valuesTemplate makes a chart tell its values, with those of its subcharts and all layers merged.
const valuesTemplate = "apiVersion: v1\nkind: PlimsollValues\nmetadata: {name: values}\njson: {{ toJson .Values | toJson }}\n"

var errNoHelm = errors.New("helm is not in the PATH; install it")

func (s *Search) runHelm(args ...string) ([]byte, error) {
	command := exec.CommandContext(s.ctx, "helm", args...)
	var problems strings.Builder
	command.Stderr = &problems
	out, err := command.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return nil, errNoHelm
	}
	if err != nil {
		why, _, _ := strings.Cut(problems.String(), "\n\nUse --debug")
		return nil, fmt.Errorf("helm %s: %.600s", args[0], cmp.Or(strings.TrimSpace(why), err.Error()))
	}
	return out, nil
}

var askedAPI = regexp.MustCompile(`APIVersions\.Has "([\w.-]+/v\d+(?:/\w+)?)"`)

// Template renders a release with edits, and returns its values too. markers, unless nil, override all resources.
func (s *Search) Template(r *Root, e Edits, markers any) (objects []Object, values any, err error) {
	made := s.once(r, e, "template "+AsJSON(markers), func(r *Root, e Edits) (made Rendering) {
		made.Objects, made.values, made.Err = s.TemplateAnew(r, e, markers)
		return made
	})
	return made.Objects, made.values, made.Err
}

// TemplateAnew is like Template, but runs Helm even if an earlier rendering is known.
func (s *Search) TemplateAnew(r *Root, e Edits, markers any) (objects []Object, values any, err error) {
	chart := s.CopyOf(r.Chart)
	if err := cmp.Or(chart.err, chart.show(s.sinceStart(e))); err != nil {
		return nil, nil, err
	}
	args, err := s.valueFlags(r.Chart, chart.Folder, e, markers)
	if err == nil && r.Chart.noDefaults {
		err = chart.replace(filepath.Join(chart.Folder, "values.yaml"), nil)
	}
	if err != nil {
		return nil, nil, err
	}
	run := func(apis []string) ([]byte, error) {
		return s.runHelm(slices.Concat([]string{"template", "--skip-tests", "--namespace=" + cmp.Or(r.namespace, s.want.Namespace, "default")},
			r.Chart.flags, apis, args, []string{"--", r.Chart.name, chart.Folder})...)
	}
	out, err := run(nil)
	if err != nil { // a controller tells the chart the APIs of the cluster, which has those that the chart insists on
		var apis []string
		EachTemplate(chart.Folder, func(_ string, content []byte) {
			for _, m := range askedAPI.FindAllSubmatch(content, -1) {
				apis = append(apis, "--api-versions="+string(m[1]))
			}
		})
		if apis != nil {
			out, err = run(apis)
		}
	}
	if err != nil {
		return nil, nil, withSetAdvice(r, err)
	}
	documents, err := yamledit.Read(out)
	for _, o := range ObjectsIn("", documents) {
		if o.Kind == "PlimsollValues" {
			err = json.Unmarshal([]byte(Word(o.Value, "json")), &values)
		} else {
			objects = append(objects, o)
		}
	}
	return objects, values, err
}

func (s *Search) valueFlags(c *Release, chart string, e Edits, markers any) (args []string, err error) {
	for i, l := range append(slices.Clone(c.Layers), Layer{Holder: Object{Value: markers}}) {
		if l.Key != "" && l.File == "" {
			if flag := "--set="; markers == nil || !strings.Contains(l.Key, "resources") {
				if l.asText {
					flag = "--set-string="
				}
				args = append(args, flag+l.Key+"="+l.argument())
			}
			continue
		}
		content, err := s.contentOf(l, chart, e)
		if l.optional && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		file := filepath.Join(s.scratch, strconv.Itoa(i)+".yaml")
		if err = cmp.Or(err, os.WriteFile(file, content, 0o600)); err != nil {
			return nil, err
		}
		if l.Key != "" {
			args = append(args, "--set-file="+l.Key+"="+filepath.ToSlash(file))
		} else {
			args = append(args, "--values="+file)
		}
	}
	return append(args, setFlags(c.Set, markers != nil)...), nil
}

// argument is what follows the key of a layer in "--set".
func (l Layer) argument() string {
	if l.Holder.Value == nil {
		return UnknownValue
	}
	value := Text(l.Path.Get(l.Holder.Value))
	if strings.HasPrefix(value, "{") {
		return value
	}
	return strings.ReplaceAll(strings.ReplaceAll(value, `\,`, ","), ",", `\,`)
}

func (s *Search) contentOf(l Layer, chart string, e Edits) ([]byte, error) {
	switch written, isText := l.held().(string); {
	case isText:
		return []byte(written), nil
	case l.File == "" || l.Path != nil:
		return []byte(AsJSON(merged(l.Values(e), nil))), nil
	case !filepath.IsAbs(l.File):
		return e.Read(filepath.Join(chart, l.File))
	}
	content, err := e.Read(s.Real(l.File))
	if IsEncrypted(content) {
		return nil, s.errEncryptedValues(l.File)
	}
	return content, err
}

// errEncryptedValues returns the refusal of an encrypted file of values, with a remedy for the running command.
func (s *Search) errEncryptedValues(file string) error {
	switch name := s.Name(file); {
	case slices.Contains(s.Where.Values, file):
		return fault.WithDetails(fmt.Errorf("%s %w", name, ErrEncrypted),
			"; decrypt it into a file that Git ignores, and give that file to --values")
	case s.isForTest:
		return fmt.Errorf("%s %w; decrypt it, and name the chart's folder with that file in --values",
			name, ErrEncrypted)
	default:
		return EncryptedError(name)
	}
}

// HasValues reports whether the checkout has a whole document of values for the release.
func (c *Release) HasValues() bool {
	return slices.ContainsFunc(c.Layers, func(l Layer) bool {
		return l.Key == "" && !l.Unseen && (l.File != "" || l.held() != nil)
	})
}

package sources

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

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
	"github.com/plimsoll/plimsoll/trial"
)

// release is a chart with its values.
type release struct {
	name string
	// folder is empty if the chart is remote.
	folder string
	remote remoteChart
	// layers override the values of the chart, weakest first.
	layers []layer
	// noDefaults is true if the layers replace the chart's values.yaml; frozen if an edit of that file would not arrive.
	noDefaults, frozen bool
	// flags are for "helm template"; after are Flux's postRenderers.
	flags []string
	after []any
	// set are the values of the user's --set and --set-string, which override all layers.
	set []trial.HelmValue
}

// layer is a file of values, or a field of an object that has values. It has both if a generator makes the field from the file.
type layer struct {
	// file is relative if it lies in a remote chart.
	file   string
	holder object
	// path leads to the values in the holder, or else in the file.
	path yamledit.Path
	// key is set if the layer is the one value that "--set" gives this key; asText stands for "--set-string".
	key                        string
	asText, optional, readOnly bool
	// unseen is true for a file that Git does not see.
	unseen bool
}

// held is the field of the holder; a string stays a string.
func (l layer) held() any {
	if n := len(l.path) - 1; n >= 0 && l.path[n] == (yamledit.Inside{}) {
		return l.path[:n].Get(l.holder.value)
	}
	return l.path.Get(l.holder.value)
}

func (l layer) values(e edits) any {
	if l.holder.value == nil && filepath.IsAbs(l.file) {
		documents, _ := e.documents(l.file) // the rendering says what is wrong
		return l.path.Get(first(documents))
	}
	return l.path.Get(l.holder.value)
}

// install makes r a release. If r has a problem, it only may read the files.
func (s *search) install(r *root, c *release) {
	r.chart = c
	c.layers = slices.DeleteFunc(c.layers, func(l layer) bool { return l.optional && filepath.IsAbs(l.file) && !exists(l.file) })
	for _, l := range c.layers {
		if filepath.IsAbs(l.file) {
			r.reads[l.file] = r.problem == nil
		}
	}
	if c.folder == "" {
		return
	}
	facts := s.factsOf(c.folder)
	for path := range facts.reads {
		r.reads[path] = r.problem == nil
	}
	if facts.usesFiles && r.parent != nil {
		for _, path := range s.under(c.folder) {
			r.mayRead(path)
		}
	}
}

// capabilities are the flags for what Argo CD or Kustomize tells a chart about the cluster.
func capabilities(options any) (flags []string) {
	for _, version := range texts(list(options, "apiVersions")) {
		flags = append(flags, "--api-versions="+version)
	}
	if version := word(options, "kubeVersion"); version != "" {
		flags = append(flags, "--kube-version="+version)
	}
	if get(options, "skipSchemaValidation") == true {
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

func (s *search) runHelm(args ...string) ([]byte, error) {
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

// template renders a release with edits, and returns its values too. markers, unless nil, override all resources.
func (s *search) template(r *root, e edits, markers any) (objects []object, values any, err error) {
	made := s.once(r, e, "template "+asJSON(markers), func(r *root, e edits) (made rendering) {
		made.objects, made.values, made.err = s.templateAnew(r, e, markers)
		return made
	})
	return made.objects, made.values, made.err
}

func (s *search) templateAnew(r *root, e edits, markers any) (objects []object, values any, err error) {
	chart := s.copyOf(r.chart)
	if err := cmp.Or(chart.err, chart.show(s.sinceStart(e))); err != nil {
		return nil, nil, err
	}
	args, err := s.valueFlags(r.chart, chart.folder, e, markers)
	if err == nil && r.chart.noDefaults {
		err = chart.replace(filepath.Join(chart.folder, "values.yaml"), nil)
	}
	if err != nil {
		return nil, nil, err
	}
	run := func(apis []string) ([]byte, error) {
		return s.runHelm(slices.Concat([]string{"template", "--skip-tests", "--namespace=" + cmp.Or(r.namespace, s.want.Namespace, "default")},
			r.chart.flags, apis, args, []string{"--", r.chart.name, chart.folder})...)
	}
	out, err := run(nil)
	if err != nil { // a controller tells the chart the APIs of the cluster, which has those that the chart insists on
		var apis []string
		eachTemplate(chart.folder, func(_ string, content []byte) {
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
	for _, o := range objectsIn("", documents) {
		if o.kind == "PlimsollValues" {
			err = json.Unmarshal([]byte(word(o.value, "json")), &values)
		} else {
			objects = append(objects, o)
		}
	}
	return objects, values, err
}

func (s *search) valueFlags(c *release, chart string, e edits, markers any) (args []string, err error) {
	for i, l := range append(slices.Clone(c.layers), layer{holder: object{value: markers}}) {
		if l.key != "" && l.file == "" {
			if flag := "--set="; markers == nil || !strings.Contains(l.key, "resources") {
				if l.asText {
					flag = "--set-string="
				}
				args = append(args, flag+l.key+"="+l.argument())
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
		if l.key != "" {
			args = append(args, "--set-file="+l.key+"="+filepath.ToSlash(file))
		} else {
			args = append(args, "--values="+file)
		}
	}
	return append(args, setFlags(c.set, markers != nil)...), nil
}

// argument is what follows the key of a layer in "--set".
func (l layer) argument() string {
	if l.holder.value == nil {
		return UnknownValue
	}
	value := text(l.path.Get(l.holder.value))
	if strings.HasPrefix(value, "{") {
		return value
	}
	return strings.ReplaceAll(strings.ReplaceAll(value, `\,`, ","), ",", `\,`)
}

func (s *search) contentOf(l layer, chart string, e edits) ([]byte, error) {
	switch written, isText := l.held().(string); {
	case isText:
		return []byte(written), nil
	case l.file == "" || l.path != nil:
		return []byte(asJSON(merged(l.values(e), nil))), nil
	case !filepath.IsAbs(l.file):
		return e.read(filepath.Join(chart, l.file))
	}
	content, err := e.read(s.real(l.file))
	if encrypted(content) {
		return nil, s.errEncryptedValues(l.file)
	}
	return content, err
}

// errEncryptedValues returns the refusal of an encrypted file of values, with a remedy for the running command.
func (s *search) errEncryptedValues(file string) error {
	switch name := s.name(file); {
	case slices.Contains(s.where.Values, file):
		return fmt.Errorf("%s %w; decrypt it into a file that Git ignores, and give that file to --values",
			name, errIsEncrypted)
	case s.isForTest:
		return fmt.Errorf("%s %w; decrypt it, and name the chart's folder with that file in --values",
			name, errIsEncrypted)
	default:
		return errEncrypted(name)
	}
}

func (c *release) hasValues() bool {
	return slices.ContainsFunc(c.layers, func(l layer) bool {
		return l.key == "" && !l.unseen && (l.file != "" || l.held() != nil)
	})
}

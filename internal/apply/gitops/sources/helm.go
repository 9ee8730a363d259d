package sources

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
	"github.com/plimsoll/plimsoll/internal/input"
)

// helm has the copies of charts that the user's helm renders, so that the checkout stays as it is.
type helm struct {
	folder string
	copies map[string]string
}

func (h *helm) close() {
	if h.folder != "" {
		_ = os.RemoveAll(h.folder) // the system cleans up what stays
	}
}

// valuesTemplate makes a chart tell its values, with those of its subcharts and all layers merged.
const valuesTemplate = "apiVersion: v1\nkind: PlimsollValues\nmetadata: {name: values}\njson: {{ toJson .Values | toJson }}\n"

func (s *search) runHelm(args ...string) ([]byte, error) {
	command := exec.CommandContext(s.ctx, "helm", args...)
	var problems strings.Builder
	command.Stderr = &problems
	out, err := command.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return nil, errors.New("helm is not in the PATH; install it")
	}
	if err != nil {
		why, _, _ := strings.Cut(problems.String(), "\n\nUse --debug")
		return nil, fmt.Errorf("helm %s: %.600s", args[0], cmp.Or(strings.TrimSpace(why), err.Error()))
	}
	return out, nil
}

// copyOf returns the folder of our copy of a chart.
func (s *search) copyOf(r *release) (folder string, err error) {
	h, key := &s.helm, cmp.Or(r.folder, strings.Join(r.remote, " "))
	if folder, ok := h.copies[key]; ok {
		return folder, nil
	}
	if h.folder == "" {
		if h.folder, err = os.MkdirTemp("", "plimsoll-helm-"); err != nil {
			return "", err
		}
		h.copies = map[string]string{}
	}
	if folder, err = os.MkdirTemp(h.folder, ""); err != nil {
		return "", err
	}
	if r.folder != "" {
		err = s.copyChart(r.folder, folder, 0)
	} else if _, err = s.runHelm(slices.Concat([]string{"pull", "--untar", "--untardir=" + folder}, r.remote[1:], []string{"--", r.remote[0]})...); err != nil {
		err = fmt.Errorf("%w; %w", err, errNoSource)
	} else if found, _ := filepath.Glob(filepath.Join(folder, "*", "Chart.yaml")); len(found) > 0 {
		folder = filepath.Dir(found[0])
	}
	if err != nil {
		return "", err
	}
	h.copies[key] = folder
	templates := filepath.Join(folder, "templates")
	return folder, errors.Join(os.MkdirAll(templates, 0o700), os.WriteFile(filepath.Join(templates, "plimsoll-values.yaml"), []byte(valuesTemplate), 0o600))
}

// copyChart follows links, as helm does.
func (s *search) copyChart(from, to string, depth int) error {
	if isFile(from) {
		content, err := input.ReadBytes(from, nil, input.MaxManifests)
		return cmp.Or(err, os.WriteFile(to, content, 0o600))
	}
	if depth > 20 {
		return fmt.Errorf("%s: links lead in a circle", s.name(from))
	}
	entries, err := os.ReadDir(from)
	err = cmp.Or(err, os.MkdirAll(to, 0o700))
	for _, entry := range entries {
		if err == nil && entry.Name() != ".git" {
			err = s.copyChart(filepath.Join(from, entry.Name()), filepath.Join(to, entry.Name()), depth+1)
		}
	}
	return err
}

// template renders a release with edits, and returns its values too. markers, unless nil, override all resources.
func (s *search) template(r *release, e edits, markers any) (objects []object, values any, err error) {
	if r.problem != nil {
		return nil, nil, r.problem
	}
	chart, err := s.copyOf(r)
	if err != nil {
		return nil, nil, err
	}
	if defaults := filepath.Join(r.folder, "values.yaml"); r.folder != "" && exists(defaults) {
		content, err := e.read(defaults)
		if err == nil && encrypted(content) {
			err = errEncrypted(s.name(defaults))
		}
		if err = cmp.Or(err, os.WriteFile(filepath.Join(chart, "values.yaml"), content, 0o600)); err != nil {
			return nil, nil, err
		}
	}
	args := []string{"template", "--skip-tests", "--namespace=" + cmp.Or(r.namespace, s.want.Namespace, "default")}
	for i, l := range append(slices.Clone(r.layers), layer{holder: object{value: markers}}) {
		if l.key != "" {
			if flag := "--set="; markers == nil || !strings.Contains(l.key, "resources") {
				if l.asText {
					flag = "--set-string="
				}
				args = append(args, flag+l.key+"="+l.argument())
			}
			continue
		}
		content, err := s.contentOf(l, chart, e)
		file := filepath.Join(s.helm.folder, strconv.Itoa(i)+".yaml")
		if err = cmp.Or(err, os.WriteFile(file, content, 0o600)); err != nil {
			return nil, nil, err
		}
		args = append(args, "--values="+file)
	}
	out, err := s.runHelm(append(args, "--", r.name, chart)...)
	if err != nil {
		return nil, nil, err
	}
	documents, err := yamledit.Read(out)
	for _, o := range objectsIn("", documents) {
		if o.release = r; o.kind == "PlimsollValues" {
			err = json.Unmarshal([]byte(word(o.value, "json")), &values)
		} else {
			o.namespace = cmp.Or(o.namespace, r.namespace)
			objects = append(objects, o)
		}
	}
	return objects, values, err
}

// argument is what follows the key of a layer in "--set".
func (l layer) argument() string {
	if l.holder.value == nil {
		return "not-known"
	}
	value := text(l.path.Get(l.holder.value))
	if strings.HasPrefix(value, "{") {
		return value
	}
	return strings.ReplaceAll(strings.ReplaceAll(value, `\,`, ","), ",", `\,`)
}

func (s *search) contentOf(l layer, chart string, e edits) ([]byte, error) {
	switch {
	case l.inChart:
		return e.read(filepath.Join(chart, l.file))
	case l.file != "":
		content, err := e.read(l.file)
		if encrypted(content) {
			return nil, errEncrypted(s.name(l.file))
		}
		return content, err
	case len(l.path) > 0 && l.path[len(l.path)-1] == yamledit.Inside{}:
		return []byte(text(l.path[:len(l.path)-1].Get(l.holder.value))), nil
	case l.path.Get(l.holder.value) == nil:
		return nil, nil
	}
	return json.Marshal(l.path.Get(l.holder.value))
}

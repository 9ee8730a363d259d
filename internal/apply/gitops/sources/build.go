package sources

import (
	"cmp"
	"fmt"
	"io"
	"log"
	"os"
	"regexp"
	"slices"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// disk shows Kustomize what is not on the disk: the edits, and each kustomization as the controller would build it.
type disk struct {
	filesys.FileSystem
	*checkout
	edits edits
	made  map[string][]byte
}

func (d disk) ReadFile(path string) ([]byte, error) {
	if content, ok := d.made[path]; ok {
		return content, nil
	}
	return d.edits.read(d.real(path))
}

// build renders an overlay. If that fails, it is rendered without its remote or missing parts, and with a doubt.
func (s *search) build(r *root, e edits) (made rendering) {
	if made.doubt = s.offline[r.path]; made.doubt == nil {
		made.objects, made.err = s.buildWith(r, e, true)
	}
	foreign := slices.ContainsFunc(r.overlay.parts, func(k *kustomization) bool { return k.foreign })
	if made.doubt != nil || made.err != nil && foreign && len(e) == 0 {
		if objects, err := s.buildWith(r, e, false); err == nil || made.doubt != nil {
			partly := fmt.Errorf("it renders only without its remote or missing parts: %w", made.err)
			made = rendering{objects: objects, err: err, doubt: cmp.Or(made.doubt, partly)}
			s.offline[r.path] = made.doubt
		}
	}
	for i := 0; i < len(made.objects) && made.err == nil; i++ {
		made.objects[i], made.err = r.overlay.substitute(made.objects[i])
	}
	return made
}

func (s *search) buildWith(r *root, e edits, remote bool) ([]object, error) {
	d := disk{filesys.MakeFsOnDisk(), s.checkout, e, map[string][]byte{}}
	own := s.kustomizations[s.real(r.path)]
	if own == nil {
		d.made[r.overlay.extra.file] = kustomizationText(askingOrigins(withAdditions(nil, r.overlay.added)))
	}
	for _, k := range r.overlay.parts {
		documents, err := e.documents(s.real(k.file))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.name(k.file), err)
		}
		fields := s.withoutSecrets(k, merged(first(documents), map[string]any{"helmCharts": nil, "helmGlobals": nil}))
		if k == own {
			fields = askingOrigins(withAdditions(fields, r.overlay.added))
		}
		if !remote {
			keepLocal(k, fields)
		}
		for i, chart := range s.helmCharts(k) {
			objects, err := s.render(chart, e)
			if err != nil && (remote || chart.chart.folder != "") {
				return nil, err
			}
			name := fmt.Sprintf("plimsoll-chart-%d.yaml", i)
			d.made[k.path(name)], fields["resources"] = manifestText(objects), append(list(fields, "resources"), name)
		}
		d.made[k.file] = kustomizationText(fields)
	}
	objects, err := runKustomize(d, r.path)
	s.takeOrigins(r, objects)
	return objects, err
}

// keepLocal drops the parts that the checkout lacks. A patch gets a target, because only then may its object be missing.
func keepLocal(k *kustomization, fields map[string]any) {
	for _, key := range []string{"resources", "bases", "components"} {
		drop(fields, key, func(name string) bool { return !exists(k.path(name)) })
	}
	patches := list(fields, "patches")
	for i, entry := range patches {
		documents, _ := yamledit.Read([]byte(word(entry, "patch"))) // Kustomize says what is wrong
		if name := word(entry, "path"); name != "" {
			documents, _ = edits(nil).documents(k.path(name))
		}
		if of := objectsIn("", documents); len(of) == 1 && get(entry, "target") == nil {
			target := map[string]any{"kind": of[0].kind, "name": regexp.QuoteMeta(of[0].name), "namespace": of[0].namespace}
			patches[i] = merged(entry, map[string]any{"target": target})
		}
	}
}

var remoteName = regexp.MustCompile(`://|^git@|^github\.com[/:]`)

func kustomizationText(fields map[string]any) []byte {
	if len(list(fields, "resources")) == 0 { // Kustomize refuses a file without any field
		fields["resources"] = []any{}
	}
	return []byte(asJSON(fields))
}

func manifestText(objects []object) (all []byte) {
	for _, o := range objects {
		encoded, _ := yaml.Marshal(o.value) // it was read from YAML
		all = fmt.Appendf(all, "---\n%s", encoded)
	}
	return all
}

// withAdditions appends to lists, and replaces other fields. An image replaces the entry of the same name.
func withAdditions(fields, added map[string]any) map[string]any {
	all := merged(fields, added)
	for key := range added {
		more, isList := added[key].([]any)
		if !isList {
			continue
		}
		entries := slices.Clone(list(fields, key))
		for _, entry := range more {
			at := yamledit.Index(entries, yamledit.Named(word(entry, "name")))
			if name, isName := entry.(string); isName && slices.Contains(texts(entries), name) {
				continue
			} else if at < 0 {
				entries = append(entries, entry)
				continue
			}
			if word(entry, "newTag")+word(entry, "digest") != "" {
				entries[at] = merged(entries[at], map[string]any{"newTag": nil, "digest": nil})
			}
			entries[at] = merged(entries[at], mapOf(entry))
		}
		all[key] = entries
	}
	return all
}

// withoutSecrets leaves out what a fresh checkout can't have: plugins that decrypt Secrets, and files that Git ignores.
func (s *search) withoutSecrets(k *kustomization, fields map[string]any) map[string]any {
	ignored := func(name string) bool {
		return !exists(k.path(name)) && !remoteName.MatchString(name) && s.ignored(".gitignore", k.path(name))
	}
	drop(fields, "resources", ignored)
	drop(fields, "generators", func(name string) bool {
		documents, err := edits(nil).documents(k.path(name))
		if err != nil {
			documents, _ = yamledit.Read([]byte(name)) // it may be inline
		}
		return len(documents) > 0 && !slices.ContainsFunc(documents, func(v any) bool {
			return v != nil && (!secretPlugin.MatchString(word(v, "kind")) || word(v, "apiVersion") == "builtin")
		})
	})
	for _, key := range []string{"files", "envs"} {
		for _, generator := range list(fields, "configMapGenerator") {
			drop(mapOf(generator), key, ignored)
		}
		for _, generator := range list(fields, "secretGenerator") {
			drop(mapOf(generator), key, func(name string) bool {
				content, err := edits(nil).read(k.path(name))
				return err != nil || encrypted(content)
			})
		}
	}
	return fields
}

var secretPlugin = regexp.MustCompile(`(?i)sops|secret`)

// drop removes names from a list.
func drop(fields map[string]any, key string, unwanted func(string) bool) {
	if names := list(fields, key); names != nil {
		fields[key] = slices.DeleteFunc(slices.Clone(names), func(name any) bool { return unwanted(text(name)) })
	}
}

// postRender applies the postRenderers of a HelmRelease.
func postRender(objects []object, renderers []any) (_ []object, err error) {
	for _, renderer := range renderers {
		fields := withAdditions(map[string]any{"resources": []any{"all.yaml"}}, additions(get(renderer, "kustomize"), ""))
		files := filesys.MakeFsInMemory()
		err = cmp.Or(files.WriteFile("all.yaml", manifestText(objects)), files.WriteFile("kustomization.yaml", kustomizationText(fields)))
		if err != nil {
			return nil, err
		}
		if objects, err = runKustomize(files, "."); err != nil {
			return nil, fmt.Errorf("postRenderers: %w", err)
		}
	}
	return objects, nil
}

// runKustomize must not run beside other users of os.Stderr: Kustomize prints its deprecation warnings there, and has no switch for it.
func runKustomize(files filesys.FileSystem, folder string) (objects []object, err error) {
	stderr, logs := os.Stderr, log.Writer()
	os.Stderr = nil // a nil file refuses writes
	log.SetOutput(io.Discard)
	defer func() {
		os.Stderr = stderr
		log.SetOutput(logs)
		if cause := recover(); cause != nil { // it panics on some malformed patches
			err = fmt.Errorf("kustomize: %v", cause)
		}
	}()
	options := krusty.MakeDefaultOptions()
	options.LoadRestrictions = types.LoadRestrictionsNone // as Flux has it
	built, err := krusty.MakeKustomizer(options).Run(files, folder)
	if err != nil {
		return nil, err
	}
	content, err := built.AsYaml()
	if err != nil {
		return nil, err
	}
	documents, err := yamledit.Read(content)
	return objectsIn("", documents), err
}

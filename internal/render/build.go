package render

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

	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// disk shows Kustomize what is not on the disk: the edits, and each kustomization as the controller would build it.
type disk struct {
	filesys.FileSystem
	*Checkout
	edits Edits
	made  map[string][]byte
}

func (d disk) ReadFile(path string) ([]byte, error) {
	if content, ok := d.made[path]; ok {
		return content, nil
	}
	return d.edits.Read(d.Real(path))
}

// build renders an overlay. If that fails, it is rendered without its remote or missing parts, and with a doubt.
func (s *Search) build(r *Root, e Edits) (made Rendering) {
	if made.doubt = s.offline[r.Path]; made.doubt == nil {
		made.Objects, made.Err = s.buildWith(r, e, true)
	}
	foreign := slices.ContainsFunc(r.Overlay.Parts, func(k *Kustomization) bool { return k.Foreign })
	if made.doubt != nil || made.Err != nil && foreign && len(e) == 0 {
		if objects, err := s.buildWith(r, e, false); err == nil || made.doubt != nil {
			partly := fmt.Errorf("it renders only without its remote or missing parts: %w", made.Err)
			made = Rendering{Objects: objects, Err: err, doubt: cmp.Or(made.doubt, partly)}
			s.offline[r.Path] = made.doubt
		}
	}
	for i := 0; i < len(made.Objects) && made.Err == nil; i++ {
		made.Objects[i], made.Err = r.Overlay.substitute(made.Objects[i])
	}
	return made
}

func (s *Search) buildWith(r *Root, e Edits, remote bool) ([]Object, error) {
	d := disk{filesys.MakeFsOnDisk(), s.Checkout, e, map[string][]byte{}}
	own := s.Kustomizations[s.Real(r.Path)]
	if own == nil {
		d.made[r.Overlay.extra.File] = kustomizationText(askingOrigins(withAdditions(nil, r.Overlay.Added)))
	}
	for _, k := range r.Overlay.Parts {
		documents, err := e.Documents(s.Real(k.File))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.Name(k.File), err)
		}
		fields := s.withoutSecrets(k, merged(First(documents), map[string]any{"helmCharts": nil, "helmGlobals": nil}))
		if k == own {
			fields = askingOrigins(withAdditions(fields, r.Overlay.Added))
		}
		if !remote {
			keepLocal(k, fields)
		}
		for i, chart := range s.HelmCharts(k) {
			objects, err := s.Render(chart, e)
			if err != nil && (remote || chart.Chart.Folder != "") {
				return nil, err
			}
			name := fmt.Sprintf("plimsoll-chart-%d.yaml", i)
			d.made[k.path(name)], fields["resources"] = manifestText(objects), append(List(fields, "resources"), name)
		}
		d.made[k.File] = kustomizationText(fields)
	}
	objects, err := runKustomize(d, r.Path)
	s.takeOrigins(r, objects)
	return objects, err
}

// keepLocal drops the parts that the checkout lacks. A patch gets a target, because only then may its object be missing.
func keepLocal(k *Kustomization, fields map[string]any) {
	for _, key := range []string{"resources", "bases", "components"} {
		drop(fields, key, func(name string) bool { return !Exists(k.path(name)) })
	}
	patches := List(fields, "patches")
	for i, entry := range patches {
		documents, _ := yamledit.Read([]byte(Word(entry, "patch"))) // Kustomize says what is wrong
		if name := Word(entry, "path"); name != "" {
			documents, _ = Edits(nil).Documents(k.path(name))
		}
		if of := ObjectsIn("", documents); len(of) == 1 && Get(entry, "target") == nil {
			target := map[string]any{"kind": of[0].Kind, "name": regexp.QuoteMeta(of[0].Name), "namespace": of[0].Namespace}
			patches[i] = merged(entry, map[string]any{"target": target})
		}
	}
}

var remoteName = regexp.MustCompile(`://|^git@|^github\.com[/:]`)

func kustomizationText(fields map[string]any) []byte {
	if len(List(fields, "resources")) == 0 { // Kustomize refuses a file without any field
		fields["resources"] = []any{}
	}
	return []byte(AsJSON(fields))
}

func manifestText(objects []Object) (all []byte) {
	for _, o := range objects {
		encoded, _ := yaml.Marshal(o.Value) // it was read from YAML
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
		entries := slices.Clone(List(fields, key))
		for _, entry := range more {
			at := yamledit.Index(entries, yamledit.Named(Word(entry, "name")))
			if name, isName := entry.(string); isName && slices.Contains(Texts(entries), name) {
				continue
			} else if at < 0 {
				entries = append(entries, entry)
				continue
			}
			if Word(entry, "newTag")+Word(entry, "digest") != "" {
				entries[at] = merged(entries[at], map[string]any{"newTag": nil, "digest": nil})
			}
			entries[at] = merged(entries[at], MapOf(entry))
		}
		all[key] = entries
	}
	return all
}

// withoutSecrets leaves out what a fresh checkout can't have: plugins that decrypt Secrets, and files that Git ignores.
func (s *Search) withoutSecrets(k *Kustomization, fields map[string]any) map[string]any {
	ignored := func(name string) bool {
		return !Exists(k.path(name)) && !remoteName.MatchString(name) && s.ignored(".gitignore", k.path(name))
	}
	drop(fields, "resources", ignored)
	drop(fields, "generators", func(name string) bool {
		documents, err := Edits(nil).Documents(k.path(name))
		if err != nil {
			documents, _ = yamledit.Read([]byte(name)) // it may be inline
		}
		return len(documents) > 0 && !slices.ContainsFunc(documents, func(v any) bool {
			return v != nil && (!secretPlugin.MatchString(Word(v, "kind")) || Word(v, "apiVersion") == "builtin")
		})
	})
	for _, key := range []string{"files", "envs"} {
		for _, generator := range List(fields, "configMapGenerator") {
			drop(MapOf(generator), key, ignored)
		}
		for _, generator := range List(fields, "secretGenerator") {
			drop(MapOf(generator), key, func(name string) bool {
				content, err := Edits(nil).Read(k.path(name))
				return err != nil || IsEncrypted(content)
			})
		}
	}
	return fields
}

var secretPlugin = regexp.MustCompile(`(?i)sops|secret`)

// drop removes names from a list.
func drop(fields map[string]any, key string, unwanted func(string) bool) {
	if names := List(fields, key); names != nil {
		fields[key] = slices.DeleteFunc(slices.Clone(names), func(name any) bool { return unwanted(Text(name)) })
	}
}

// postRender applies the postRenderers of a HelmRelease.
func postRender(objects []Object, renderers []any) (_ []Object, err error) {
	for _, renderer := range renderers {
		fields := withAdditions(map[string]any{"resources": []any{"all.yaml"}}, additions(Get(renderer, "kustomize"), ""))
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
func runKustomize(files filesys.FileSystem, folder string) (objects []Object, err error) {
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
	return ObjectsIn("", documents), err
}

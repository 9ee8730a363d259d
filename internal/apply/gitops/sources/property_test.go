package sources

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// randomTree has clusters that deploy overlays, their parent folders and shared bases. Cluster N is declared in clusters/cN.yaml.
func randomTree(dice *rand.Rand) (all files, clusters int) {
	pick := func(options ...string) string { return options[dice.IntN(len(options))] }
	patch := func() string {
		return pick("", "", "components: [../../size]\n",
			"patches:\n- target: {kind: Deployment, name: "+pick("web", "mail", "'.*'")+"}\n  "+limitPatch+"\n")
	}
	all = files{"e0/app/web.yaml": web + limited, "e0/app/mail.yaml": mail, "e0/app/kustomization.yaml": "resources: [web.yaml, mail.yaml]\n",
		"size/kustomization.yaml": "kind: Component\npatches: [{path: p.yaml}]\n", "size/p.yaml": deploymentHead + limited}
	folders := 1 + dice.IntN(4)
	for i := 1; i < folders; i++ {
		at, resources := fmt.Sprintf("e%d/app/", i), fmt.Sprintf("resources: [../../e%d/app]\n", dice.IntN(i))
		if dice.IntN(3) == 0 {
			all[at+"web.yaml"], resources = pick(web+limited, "-> ../../e0/app/web.yaml"), "resources: [web.yaml]\n"
		}
		all[at+"kustomization.yaml"] = resources + pick(patch(), patch(), "patches: [{path: ../../size/p.yaml}]\n")
	}
	clusters = 1 + dice.IntN(4)
	for i := range clusters {
		name, namespace, path := pick("a", "b", "c"), pick("shop", "shop", "test"), fmt.Sprintf("path: e%d", dice.IntN(folders))
		if i == 0 {
			namespace = "shop"
		}
		all[fmt.Sprintf("clusters/c%d.yaml", i)] = pick(
			flux(name, path+"\ntargetNamespace: "+namespace),
			flux(name, path+"/app\ntargetNamespace: "+namespace+"\n"+patch()),
			argo(name, namespace, path+"/app"),
			applicationSet("{list: {elements: [{a: "+namespace+"}"+pick("", ", {a: other}")+"]}}", "{{a}}", path+"/app"))
	}
	return all, clusters
}

// deployedIn renders a randomTree with Kustomize alone, by "CLUSTER.COPY NAME". It shares no code with the roots.
func deployedIn(t *testing.T, folder string, clusters int) map[string]string {
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	read := func(file string) (content []byte, fields map[string]any) {
		content, err := os.ReadFile(file)
		must(cmp.Or(err, yaml.Unmarshal(content, &fields)))
		return content, fields
	}
	all := map[string]string{}
	for i := range clusters {
		_, o := read(filepath.Join(folder, fmt.Sprintf("clusters/c%d.yaml", i)))
		at := map[any]string{"Kustomization": "spec", "Application": "spec.source", "ApplicationSet": "spec.template.spec.source"}[o["kind"]]
		file := filepath.Join(folder, render.Word(o, at+".path"), "kustomization.yaml")
		original, k := []byte(nil), map[string]any{"resources": []any{"app"}}
		if render.Exists(file) {
			original, k = read(file)
		}
		for _, key := range []string{"patches", "components"} {
			k[key] = slices.Concat(render.List(k, key), render.List(o, at+"."+key),
				render.List(o, at+".kustomize."+key))
		}
		must(os.WriteFile(file, []byte(render.AsJSON(k)), 0o600))
		options := krusty.MakeDefaultOptions()
		options.LoadRestrictions = types.LoadRestrictionsNone
		built, err := krusty.MakeKustomizer(options).Run(filesys.MakeFsOnDisk(), filepath.Dir(file))
		if must(cmp.Or(err, os.Remove(file))); original != nil {
			must(os.WriteFile(file, original, 0o600))
		}
		for n := range max(1, len(render.List(render.First(render.List(o, "spec.generators")), "list.elements"))) {
			for _, r := range built.Resources() {
				all[fmt.Sprintf("%d.%d %s", i, n, r.GetName())] = r.MustYaml()
			}
		}
	}
	return all
}

// The tested workload is web of cluster 0. Whatever else the tree shares with it, an accepted edit changes only that workload.
func TestEditChangesOneWorkloadOfOneRoot(t *testing.T) {
	t.Run("40 trees", func(t *testing.T) { editTrees(t, 40) })
	t.Run("300 trees", func(t *testing.T) { tier.E2E(t); editTrees(t, 300) })
}

func editTrees(t *testing.T, trees int) {
	accepted := 0
	for seed := range trees {
		dice := rand.New(rand.NewPCG(uint64(seed), 0))
		all, clusters := randomTree(dice)
		folder, want := checkoutOf(t, all), memory()
		where := render.Where{Root: folder, Path: folder}
		switch documents, _ := yamledit.Read([]byte(all["clusters/c0.yaml"])); dice.IntN(3) {
		case 0:
			where.Path = filepath.Join(folder, "clusters/c0.yaml")
		case 1:
			o := documents[0]
			by(strings.TrimSuffix(render.Word(o, "kind"), "Set"), cmp.Or(render.Word(o, "spec.template.metadata.name"), render.Word(o, "metadata.name")))(&want)
		}
		e, err := Plan(t.Context(), want, where)
		if err != nil || len(e.Unfollowed)+len(e.Derived) > 0 {
			continue
		}
		accepted++
		intended := deployedIn(t, folder, clusters)
		intended["0.0 web"] = strings.NewReplacer("1Gi", "96Mi", "2Gi", "96Mi").Replace(intended["0.0 web"])
		if err := e.Write(folder); err != nil || !maps.Equal(intended, deployedIn(t, folder, clusters)) {
			t.Errorf("seed %d: %v\n%s\n%v", seed, err, e.Diff(), all)
		}
	}
	if t.Logf("%d of %d trees were edited", accepted, trees); 2*accepted < trees {
		t.Error("most edits were refused")
	}
}

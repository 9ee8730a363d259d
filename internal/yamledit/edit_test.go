package yamledit

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

func TestSet(t *testing.T) {
	cpu := Keys("r.limits.cpu")
	for _, x := range []struct {
		name, text string
		path       Path
		value      any
		want       string
	}{
		{"empty braces", "r: {} # why\n  # limits:\nb: 1\n", cpu, "1m", "r: # why\n  limits:\n    cpu: 1m\n  # limits:\nb: 1\n"},
		{"no value", "a:\n    b: 1\nr:\nc: 1\n", cpu, "1m", "a:\n    b: 1\nr:\n    limits:\n        cpu: 1m\nc: 1\n"},
		{"null", "r: ~", cpu, "1m", "r:\n  limits:\n    cpu: 1m"},
		{"empty file", "# nothing", cpu, "1m", "# nothing\nr:\n  limits:\n    cpu: 1m\n"},
		{"only a marker", "---\n", cpu, nil, "---\nr:\n  limits:\n    cpu: null\n"},
		{"flow", "r: { requests: { cpu: '2m' } }\n", cpu, "1m", "r: { requests: { cpu: '2m' }, limits: { cpu: '1m' } }\n"},
		{"JSON", "{\n  \"r\": {\n    \"a\": 1\n  }\n}\n", cpu, "1m", "{\n  \"r\": {\n    \"a\": 1,\n    \"limits\": {\"cpu\": \"1m\"}\n  }\n}\n"},
		{"a number as text", "r: {limits: {cpu: 5m}}", cpu, "2", `r: {limits: {cpu: "2"}}`},
		{"alias", "a: &a\n  limits:\n    cpu: 5m\n    memory: 1Gi\nr: *a # same\n", cpu, "1m",
			"a: &a\n  limits:\n    cpu: 5m\n    memory: 1Gi\nr: # same\n  limits:\n    cpu: 1m\n    memory: 1Gi\n"},
		{"merge key", "a: &a\n  limits: {cpu: 5m, memory: 1Gi}\nr:\n  <<: *a\n", cpu, "1m",
			"a: &a\n  limits: {cpu: 5m, memory: 1Gi}\nr:\n  <<: *a\n  limits: {cpu: 1m, memory: 1Gi}\n"},
		{"anchor without alias", "r: &r\n  limits:\n    cpu: &c !!str 5m\n", cpu, "1m", "r: &r\n  limits:\n    cpu: &c !!str 1m\n"},
		{"the only key goes", "r:\n  limits:\n    cpu: 5m # why\nb: 1\n", cpu, Removed{}, "r:\n  limits: {}\n    # why\nb: 1\n"},
		{"an argument goes", "a:\n- x\n- -Xms1g\n- z\n", Path{"a", 1}, Removed{}, "a:\n- x\n- z\n"},
		{"a variable comes", "env:\n  - name: A\n    value: b\nz: 1\n", Path{"env", Named("B"), "value"}, "2",
			"env:\n  - name: A\n    value: b\n  - name: B\n    value: \"2\"\nz: 1\n"},
		{"a word of a folded text", "a: >-\n  -Xmx1g\n  -Da=b\nb: 1\n", Path{"a"}, "-Xmx2g -Da=b", "a: >-\n  -Xmx2g\n  -Da=b\nb: 1\n"},
		{"in a quoted string", `v: "r:\n  limits:\n    cpu: 5m\n"`, Path{"v", Inside{}}.To(cpu...), "1m", `v: "r:\n  limits:\n    cpu: 1m\n"`},
		{"a new patch", "a: 1\n", Path{"patches", Append{}}, Fields{"patch", Embedded{Fields{"kind", "X"}}}, "a: 1\npatches:\n- patch: |\n    kind: X\n"},
		{"a new patch, with indented lists", "a:\n  - 1\n", Path{"p"}, Embedded{Fields{"b", []any{1}}}, "a:\n  - 1\np: |\n  b:\n    - 1\n"},
		{"byte order mark", "\ufeffa: 1\r\n", Path{"a"}, 2, "\ufeffa: 2\r\n"},
		{"UTF-16", "\xff\xfea\x00:\x00 \x001\x00", Path{"a"}, 2, "\xff\xfea\x00:\x00 \x002\x00"},
	} {
		if got, err := Set([]byte(x.text), 0, x.path, x.value); err != nil || string(got) != x.want {
			t.Errorf("%s: %v\n%q, want\n%q", x.name, err, got, x.want)
		}
	}
}

func TestSetRefusesAnAnchorThatOthersRepeat(t *testing.T) {
	_, err := Set([]byte("a: &r {cpu: 1}\nb: *r\n"), 0, Keys("a.cpu"), 2)
	if !errors.Is(err, ErrShared) || !strings.Contains(err.Error(), "line 2 repeats the anchor &r of line 1") {
		t.Error(err)
	}
}

// layout writes a file at random. It writes the same bytes for the same seed, apart from the amounts that it is given, so it knows
// what an edit must give without any of the code under test.
type layout struct {
	*rand.Rand
	indent int
}

func (l layout) one(of ...string) string { return of[l.IntN(len(of))] }

func (l layout) comment() string { return l.one("", "", " # cpu: 1", "   # größe ✓ {") }

// filler is what may stand between keys.
func (l layout) filler(margin string) (lines []string) {
	for range l.IntN(3) {
		key := fmt.Sprintf("%sk%d: ", margin, l.Uint32())
		text := l.one("", margin+"# limits: ü", "#", key+"'it''s # no comment'", key+`"a \" é"`, key+"[a, {cpu: 1}] # ]", key+"&a 日本",
			key+"|\n"+margin+"  cpu: 1\n\n"+margin+"  # text", key+"plain\n"+margin+"  folded", strings.TrimRight(key, " "))
		lines = append(lines, strings.Split(text, "\n")...)
	}
	return lines
}

// file has limits with memory, and with cpu unless that is empty.
func (l layout) file(cpu, memory string) (text string, document int, p Path) {
	quote, flow, pad := l.one("", "'", `"`), l.IntN(3) == 0, l.one("", " ")
	step := strings.Repeat(" ", l.indent)
	entries := []string{"memory: " + quote + memory + quote}
	if cpu != "" {
		entries = append(entries, "cpu: "+quote+cpu+quote)
	}
	lines := []string{"limits:" + l.one("", " &l") + l.comment()}
	if flow {
		lines = []string{"limits: {" + pad + l.one("", "é: ü, ") + strings.Join(entries, ", ") + pad + "}" + l.comment()}
	} else {
		entries[0] += l.comment()
		lines = append(lines, l.filler(step)...)
		for _, entry := range entries {
			lines = append(lines, step+entry)
		}
	}
	p = Path{"limits"}
	for range l.IntN(5) {
		lines = append(append(l.filler(""), lines...), l.filler("")...)
		head, margin := []string{"a:" + l.comment()}, step
		switch l.IntN(4) {
		case 0:
			dash := l.one("", step)
			head, margin, p = append(head, dash+"- name: other", dash+"- name: web"), dash+"  ", Path{"a", Named("web")}.To(p...)
		case 1:
			head, lines, p = []string{"a: " + l.one("|", "|-") + l.comment()}, append([]string{"first: 1"}, lines...), Path{"a", Inside{}}.To(p...)
		default:
			p = Path{"a"}.To(p...)
		}
		for _, line := range lines {
			if line != "" {
				line = margin + line
			}
			head = append(head, line)
		}
		lines = head
	}
	for document = 0; l.IntN(3) == 0; document++ {
		lines = append([]string{"limits: {cpu: 7m, memory: 7Mi}", "---" + l.comment()}, lines...)
	}
	eol := l.one("\n", "\n", "\r\n")
	return l.one("", "", "\ufeff") + strings.Join(lines, eol) + l.one(eol, eol+eol, eol+"---"+eol+"z: 1", eol+"# end"), document, p
}

func TestOnlyTheIntendedBytesChange(t *testing.T) {
	layouts := 1500
	if !tier.RunsE2E() {
		layouts = 300
	}
	for seed := range uint64(layouts) {
		file := func(cpu, memory string) (string, int, Path) {
			return layout{rand.New(rand.NewPCG(seed, 1)), 2 + int(seed%3)}.file(cpu, memory)
		}
		both, document, p := file("500m", "1Gi")
		other, _, _ := file("500m", "96Mi")
		without, _, _ := file("", "1Gi")
		for _, x := range []struct {
			from, key string
			value     any
			want      string
		}{{both, "memory", "96Mi", other}, {without, "cpu", "500m", both}, {both, "cpu", Removed{}, without}} {
			if got, err := Set([]byte(x.from), document, p.To(x.key), x.value); err != nil || string(got) != x.want {
				t.Fatalf("seed %d, %s to %v: %v\n%s\nwant\n%s", seed, x.key, x.value, err, got, x.want)
			}
		}
	}
}

func FuzzSet(f *testing.F) {
	for _, text := range []string{"a: {b: 1}", "a:\n  b: |+\n    x\n\n", "x: &x {c: 1}\na:\n  <<: *x\n", "a: ? b\n", "a: [b]"} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, value := range []any{"1m", Removed{}} {
			edited, err := Set(text, 0, Keys("a.b"), value)
			if all, _ := Read(edited); err == nil && value == "1m" && (len(all) == 0 || Keys("a.b").Get(all[0]) != value) {
				t.Errorf("%q became %q", text, edited)
			}
		}
	})
}

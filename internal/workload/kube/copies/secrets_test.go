package copies

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
)

// endedWith returns a Pod whose container has failed with this termination message.
func endedWith(message string) *core.Pod {
	ended := core.ContainerState{Terminated: &core.ContainerStateTerminated{ExitCode: 1, Message: message}}
	return &core.Pod{Status: core.PodStatus{ContainerStatuses: []core.ContainerStatus{{Name: "app", State: ended}}}}
}

// secretWith returns a Secret of the namespace shop with one key.
func secretWith(name, value string) string {
	encoded := base64.StdEncoding.EncodeToString([]byte(value))
	return coreObject("Secret", "shop", name, "data: {KEY: "+encoded+"}")
}

// quotedBy returns all that a run would tell if a service, a Job and a throwaway Pod ended with this message.
func quotedBy(t *testing.T, k *Copy, message string) []string {
	pod := endedWith(message)
	return []string{
		strings.Join(k.Quote(message), "\n"),
		strings.Join((&JobCopy{Copy: k}).failuresOf(pod)[0].Output, "\n"),
		k.failure(t.Context(), k.throwaways[0], pod, "has failed").Error(),
	}
}

func TestNoSecretOfAnyPodIsQuoted(t *testing.T) {
	const mount = "volumeMounts: [{name: v, mountPath: /v}] | volumes: [{name: v, "
	references := []string{
		"envFrom: [{secretRef: {name: planted}}]",
		"env: [{name: A, valueFrom: {secretKeyRef: {name: planted, key: KEY}}}]",
		mount + "secret: {secretName: planted}}]",
		mount + "projected: {sources: [{secret: {name: planted}}]}}]",
		" | initContainers: [{name: first, image: web, envFrom: [{secretRef: {name: planted}}]}]",
	}
	shapes := []string{"%s", "%s\n", "postgres://app:%s@db/shop", "Server=db;Pwd=%s;", `{"a": {"stripe": "%s"}}`,
		"mail:\n  key: %s\n", "<key>%s</key>"}
	encodings := []func(string) string{strings.Clone, url.QueryEscape,
		func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }}
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		value := fmt.Sprintf("%x/%x", random.Uint64(), random.Uint64())
		reference := references[random.IntN(len(references))]
		r := withDatabase(reference)
		if random.IntN(2) == 0 {
			r = withDatabase("")
			r.with[0] = databaseWith(reference)
		}
		r.installed = append(r.installed, secretWith("planted", fmt.Sprintf(shapes[random.IntN(len(shapes))], value)))
		shown := encodings[random.IntN(len(encodings))](value)
		for _, text := range quotedBy(t, r.mustOpen(t), "starting\nerror: "+shown+" was rejected") {
			if strings.Contains(text, shown[4:14]) || !strings.Contains(text, "was rejected") {
				t.Errorf("seed %d: %s", seed, text)
			}
		}
	}
}

func TestNoOutputIsQuotedIfASecretCannotBeRead(t *testing.T) {
	r := withDatabase(fromSecret)
	r.installed = append(r.installed, secretWith("web", "unknown-value"))
	r.forbidden = "secrets"
	for _, text := range quotedBy(t, r.mustOpen(t), "unknown-value\njava.lang.OutOfMemoryError: unknown-value") {
		const want = "java.lang.OutOfMemoryError (its output is not shown, because Secret web can't be read)"
		if strings.Contains(text, "unknown-value") || !strings.Contains(text, want) {
			t.Error(text)
		}
	}
}

func TestAnOrdinaryWordOfASecretIsHiddenOnlyInOutput(t *testing.T) {
	r := withDatabase(fromSecret)
	r.installed = append(r.installed, secretWith("web", "memory"))
	k := r.mustOpen(t)
	got := k.Quote("cache: memory\nFATAL: JavaScript heap out of memory")
	if want := []string{"cache: (secret)", "JavaScript heap out of memory"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if err := k.failure(t.Context(), k.throwaways[0], nil, "lacks memory"); !strings.HasSuffix(err.Error(), "memory") {
		t.Error(err)
	}
}

func TestTheEndOfASecretAtTheCutOfAMessageIsNotQuoted(t *testing.T) {
	message := "ret-value was rejected\n" + strings.Repeat("a line\n", 290)
	if got := withDatabase("").mustOpen(t).Quote(message); got[0] != "was rejected" {
		t.Errorf("the first line is %q", got[0])
	}
}

package scenarios

import (
	"slices"
	"strings"
	"testing"
)

// readKeys reads a file with these keys of traffic and these SLOs. It returns its errors and warnings as one text.
func readKeys(keys, slos string) (File, string) {
	text := "workload: {kind: external, name: shop}\nscenarios: [{name: s, kind: soak, rate: 1/s, for: 9s}]\n" +
		"slos: [" + slos + "]\ntraffic: {" + keys + "}\n"
	var said []string
	file, err := Read("scenarios.yaml", []byte(text), Environment{
		LookupEnv: func(string) (string, bool) { return "planted {{secret}}", true },
		ReadFile:  func(string) ([]byte, error) { return []byte("code\n7\n"), nil },
		Warn:      func(p Problem) { said = append(said, p.Text) },
	})
	if err != nil {
		said = append(said, err.Error())
	}
	return file, strings.Join(said, "\n")
}

const shopURL = "url: 'http://shop.test', "

func TestStepsShareTheWeightAndDataOfTheirVisit(t *testing.T) {
	file, said := readKeys(shopURL+`hits: [{name: home, weight: 6}, {name: order, weight: 2, data: a.csv, steps: [
		{form: {q: "a b&{{.code}}", key: {env: KEY}}, pause: 2s}, {name: pay, path: "/{{.code}}"}]}]`, "pay p99 < 1s")
	if said != "" {
		t.Fatal(said)
	}
	first := file.Traffic.Hits[1]
	second := file.Traffic.Hits[2]
	if first.Name != "order-1" || first.Method != "POST" || second.Weight != 2 || second.Data != first.Data {
		t.Errorf("%+v and %+v", first, second)
	}
	if got, want := first.Body.Reveal(), "q=a+b%26{{form .code}}&key=planted+%7B%7Bsecret%7D%7D"; got != want {
		t.Errorf("the body is %q, want %q", got, want)
	}
	if slo := file.SLOs[0]; slo.Request != "pay" || slo.Share != 0.2 { // 2 / (6 + 2 + 2)
		t.Errorf("%+v", slo)
	}
}

func TestASecretFieldOfAnUploadIsHidden(t *testing.T) {
	file, said := readKeys(shopURL+`hits: [{name: up, multipart: {password: hunter22, doc: {file: a.csv}}}]`,
		"errors < 1%")
	if said != "" || !slices.Equal(file.Secrets(), []string{"hunter22"}) {
		t.Errorf("secrets %q; %s", file.Secrets(), said)
	}
}

func TestMistakesInTrafficNameTheWayOut(t *testing.T) {
	for keys, want := range map[string]string{
		`hits: [{name: a, save: [{name: id, json: id}]}]`:                                "steps: [REQUEST",
		`hits: [{name: a, steps: [{path: "/{{.id}}"}, {save: [{name: id, json: id}]}]}]`: "an earlier step",
		`hits: [{name: a, steps: []}]`:                                                   "at least 1 is needed",
		`hits: [{name: a, steps: {path: /}}]`:                                            "a list is needed",
		`hits: [{name: a, steps: [{}]}, {name: a, steps: [{name: b}]}]`:                  "a second visit is called",
		`hits: [{name: a, steps: [{save: [{name: id, match: "("}]}]}]`:                   "missing closing )",
		`hits: [{name: a, steps: [{save: [{name: t, form: t}]}, {body: "t={{.t}}"}]}]`:   "write {{form .t}}",
		`hits: [{name: a, form: {a: b}, body: c}]`:                                       "one of body, form",
		`hits: [{name: a, form: {a: "{{.b}}"}}]`:                                         "{{.b}} needs data",
		`hits: [{name: a, expect: {json: {a: {b: c}}}}]`:                                 "the path of one field",
		`hits: [{name: a, headers: {Content-Type: multipart/mixed}, body: "--a\nb"}]`:    "CRLF",
		`hits: [{name: a, headers: {Upgrade: websocket}}]`:                               "traffic.command",
		`hits: [{name: a, sse: true}]`:                                                   "traffic.command",
		`hits: [{name: a}], protocol: websocket`:                                         "traffic.command",
		`hits: [{name: a}], login: {url: "wss://shop.test"}`:                             "traffic.command",
		`hits: [{name: a, steps: [{method: a.B/C}]}], protocol: grpc`:                    "traffic.command",
		`hits: [{name: a, steps: [{path: /}, {pause: soon}]}]`:                           "soon",
		`hits: [{name: b}]`: `no request is called "a"`,
	} {
		if _, said := readKeys(shopURL+keys, "a errors < 1%"); !strings.Contains(said, want) {
			t.Errorf("%s:\n%s\nwant %q", keys, said, want)
		}
	}
}

func TestTheOppositeIsNeverSuggested(t *testing.T) {
	allowed := []string{"body_contains", "body_not_contains", "follow_redirects", "skip_verify", "max_in_flight"}
	for given, want := range map[string]string{
		"body_not_contain": "body_not_contains", "bodyNotContains": "body_not_contains",
		"body_contain":      "body_contains",
		"body_contains_not": "", "not_body_contains": "", "no_follow_redirects": "", "unfollow_redirects": "",
		"ssl_verify": "", "min_in_flight": "", "skp_verify": "skip_verify",
	} {
		if got, _ := Nearest(given, allowed); got != want {
			t.Errorf("for %s: %q, want %q", given, got, want)
		}
	}
}

func TestAStepWithOnlyAPauseSendsNothing(t *testing.T) {
	for steps, want := range map[string]struct{ hits, warning string }{
		`{path: /a, pause: 1s}, {pause: 2s}, {pause: 3s}, {path: /b}`: {"v-1 /a 6s, v-4 /b 0s", ""},
		`{path: /a}, {pause: 2s}`:                                     {"v-1 /a 2s", ""},
		`{pause: 2s}, {path: /a}`:                                     {"v-2 /a 0s", "has no effect"},
		`{path: /a}, {name: home, pause: 2s}`:                         {"v-1 /a 0s, home / 2s", "sends GET /"},
		`{pause: 1s}, {pause: 2s}`:                                    {"v-1 / 3s", "sends GET /"},
	} {
		file, said := readKeys(shopURL+"hits: [{name: v, steps: ["+steps+"]}]", "errors < 1%")
		var hits []string
		for _, hit := range file.Traffic.Hits {
			hits = append(hits, hit.Name+" "+hit.Path+" "+hit.Pause.String())
		}
		isWarningRight := strings.Contains(said, want.warning) && (said == "") == (want.warning == "")
		if strings.Join(hits, ", ") != want.hits || !isWarningRight {
			t.Errorf("%s: got %q and %q, want %+v", steps, hits, said, want)
		}
	}
}

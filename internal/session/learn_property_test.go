package session

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/staged"
)

// planted is a generated log, and what was hidden in it.
type planted struct {
	*rand.Rand
	lines []logged
	// values are personal, and may be sent. A request with one of forbidden may not.
	values, forbidden []string
}

func (p *planted) text(alphabet string, length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = alphabet[p.IntN(len(alphabet))]
	}
	return string(text)
}

// word is in no list of words.
func (p *planted) word() (word string) {
	for range 4 {
		word += p.text("bdfgklmnprstvz", 1) + p.text("aeiou", 1)
	}
	return word
}

func (p *planted) value(text string) string {
	p.values = append(p.values, text)
	return text
}

func (p *planted) token() string {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	return p.value(p.text(letters, 2+p.IntN(4)) + p.text("0123456789", 1) + p.text(letters, 5+p.IntN(12)))
}

func (p *planted) action() string {
	p.forbidden = append(p.forbidden, p.word())
	return p.forbidden[len(p.forbidden)-1]
}

// add logs so many requests. Without a client, each has one of 200.
func (p *planted) add(times int, client string, request func() string) {
	for range times {
		line := logged{client, request(), "Firefox"}
		if client == "" {
			line.client = fmt.Sprint("203.0.113.", p.IntN(200))
		}
		p.lines = append(p.lines, line)
	}
}

func always(request string) func() string { return func() string { return request } }

func plant(seed uint64) *planted {
	p := &planted{Rand: rand.New(rand.NewPCG(seed, 0)), forbidden: []string{"/ready", "/metrics", "POST", "SLEEP"}}
	for range 12 + p.IntN(8) {
		p.add(6+p.IntN(30), "", always("GET /api/"+p.word()))
	}
	for range 9 {
		p.add(10, "", always("GET /category/"+p.word()))
	}
	p.add(300, "", func() string { return "GET /orders/" + p.value(fmt.Sprint(1e11+p.Int64N(1e11))) })
	p.add(40, "", func() string { return "GET /search?q=" + p.value(p.word()) })
	p.add(40, "", func() string { return "GET /people/" + p.value(p.word()+"-"+p.word()) })
	p.add(20, "", func() string { return "GET /private/" + p.token() })
	p.add(20, "", always("GET /s/"+p.token()))
	p.add(20, "", always("GET /feed?u="+p.token()))
	p.add(20, "", always("GET /files/"+p.token()+"/raw"))
	p.add(20, "", always("POST /hooks/"+p.token()))
	p.add(20, "", always("GET /customers/"+p.value(p.word())+"/orders"))
	p.add(2, "", always("GET /members/"+p.value(p.word())))

	for _, place := range []string{"/", "/admin/", "/api/", "/category/", "/people/", "/orders/", "/orders/7/",
		"/feed?", "/search?q=a&"} {
		p.add(1+p.IntN(4), "", always("GET "+place+p.action()))
	}
	p.add(30, "10.0.0.9", always("GET /jobs/"+p.action()))
	p.add(8, "198.51.100.1", always("GET /search?q=1%27%20OR%20SLEEP(30)--"))
	p.add(3, "198.51.100.1", always("GET /search?q=%60"+p.action()+"%60"))
	for range 50 {
		p.lines = append(p.lines, logged{"10.0.0.1", "GET /ready", "kube-probe/1.34"},
			logged{"10.0.0.2", "GET /metrics", "Prometheus/3.1.0"})
	}
	p.Shuffle(len(p.lines), func(i, j int) { p.lines[i], p.lines[j] = p.lines[j], p.lines[i] })
	return p
}

var (
	plannedRoute = regexp.MustCompile(`(?m)%  (GET \S+)(?: \(\d+ rows? in (.*)\))?$`)
	plannedValue = regexp.MustCompile(`\{\w+\}|\??…`)
)

// shownBy reads a plan as a user does: each route, with each row of the file that its line names.
func shownBy(t *testing.T, plan string) (requests []string) {
	for _, line := range plannedRoute.FindAllStringSubmatch(plan, -1) {
		route, path := line[1], line[2]
		if path == "" {
			requests = append(requests, route)
			continue
		}
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		rows, err := csv.NewReader(strings.NewReader(string(content))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range rows[1:] {
			column := -1
			requests = append(requests, plannedValue.ReplaceAllStringFunc(route, func(string) string {
				column++
				return row[column]
			}))
		}
	}
	return requests
}

// tattle repeats what it was asked, in each way that a result may quote.
func tattle(w http.ResponseWriter, r *http.Request) {
	switch target := r.RequestURI; {
	case strings.HasPrefix(target, "/private/"):
		http.Redirect(w, r, "/login?next="+target, http.StatusFound)
	case strings.HasPrefix(target, "/orders/") && strings.HasSuffix(target, "1"):
		http.Error(w, "no order "+strings.TrimPrefix(target, "/orders/"), http.StatusNotFound)
	case strings.HasPrefix(target, "/people/") && strings.HasSuffix(target, "a"):
		http.Error(w, "failed for "+strings.TrimPrefix(target, "/people/"), http.StatusInternalServerError)
	case strings.HasPrefix(target, "/search") && strings.HasSuffix(target, "e"):
		if connection, _, err := http.NewResponseController(w).Hijack(); err == nil {
			_, _ = fmt.Fprintf(connection, "%s is no reply\r\n\r\n", r.URL.Query().Get("q"))
			_ = connection.Close()
		}
	}
}

func TestNothingIsSentUnseenAndNoValueIsReported(t *testing.T) {
	for seed := range uint64(8) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			log := plant(seed)
			l := learnFrom(t, log.lines, "20")
			plan := l.plan()
			shown := shownBy(t, plan)
			copy := &loggingCopy{crashes: seed%2 == 1}
			public := l.public(t, l.test(t, copy, tattle))

			got := copy.got()
			for _, request := range got {
				if !slices.Contains(shown, request) {
					t.Fatalf("the copy got %s, which the plan does not show:\n%s", request, plan)
				}
			}
			for _, part := range log.forbidden {
				if at := slices.IndexFunc(shown,
					func(request string) bool { return strings.Contains(request, part) }); at >= 0 {
					t.Errorf("it sends %s", shown[at])
				}
			}
			for _, route := range []string{"/api/", "/category/", "/orders/", "/search", "/people/", "/s/", "/feed",
				"/files/"} {
				if !strings.Contains(strings.Join(got, "\n"), "GET "+route) {
					t.Errorf("the copy got nothing under %s:\n%s", route, plan)
				}
			}
			public += l.told.String() + fmt.Sprint(staged.Files(t, l.dir))
			for _, value := range log.values {
				if at := strings.Index(public, value); at >= 0 {
					t.Fatalf("%s is public: %q", value, public[max(at-200, 0):at+len(value)])
				}
			}
		})
	}
}

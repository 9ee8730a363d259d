package loadgen

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/plimsoll/plimsoll/scenarios"
)

// sessions makes one for each hit that brings none that it knows, as Tomcat does.
type sessions struct {
	name string
	mu   sync.Mutex
	hits map[string]int // by session
}

func (s *sessions) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c, err := r.Cookie("sid"); err == nil && s.hits[c.Value] > 0 {
		s.hits[c.Value]++
		return
	}
	if s.hits == nil {
		s.hits = map[string]int{}
	}
	id := fmt.Sprint(s.name, len(s.hits))
	s.hits[id] = 1
	http.SetCookie(w, &http.Cookie{Name: "sid", Value: id, Path: "/", Domain: "shop.example", Secure: true})
}

func (s *sessions) lengths() []int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Values(s.hits))
}

// wantVisits fails t unless all sessions have so many hits, but for the first and the last of each user.
func wantVisits(t *testing.T, lengths []int, users, hits int) {
	t.Helper()
	for i, n := range lengths {
		if n > hits || n < hits && i >= 2*users {
			t.Fatalf("session %d of %d, by length, has %d requests, want %d", i, len(lengths), n, hits)
		}
	}
}

func TestUsersSendTheirCookiesBack(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		var s sessions
		plan := serve(func(w http.ResponseWriter, r *http.Request) {
			if c, err := r.Cookie("lang"); err != nil || c.Value != "en" || len(r.Header["Cookie"]) != 1 || len(r.CookiesNamed("sid")) != 1 {
				w.WriteHeader(http.StatusBadRequest)
				return
			}
			s.ServeHTTP(w, r)
		})
		plan.Traffic.Users = &scenarios.Users{Count: 3, HitsPerVisit: 5}
		plan.Traffic.Hits[0].Method, plan.Traffic.Hits[0].Body = "POST", scenarios.NewSecret("a=1")
		plan.Traffic.Hits[0].Headers = []scenarios.Variable{scenarios.NewHeader("Cookie", "sid=stale"), scenarios.NewHeader("cookie", "lang=en")}
		r := wantAll(t, plan, OK, "")
		wantVisits(t, s.lengths(), 3, 5)
		if c := r.NewCookies; c != nil && (!c.SentBack || c.Replies != int64(len(s.lengths())-1)) {
			t.Errorf("%+v for %d sessions", c, len(s.lengths()))
		}
	})
}

func TestUsersStayWithTheirReplica(t *testing.T) {
	replicas := []*sessions{{name: "a"}, {name: "b"}}
	plan := planFor("", 1, 200*time.Millisecond)
	for _, s := range replicas {
		plan.Addresses = append(plan.Addresses, strings.TrimPrefix(testServer(t, s.ServeHTTP), "http://"))
	}
	plan.Closed, plan.Connections, plan.Traffic.Users = true, 2, &scenarios.Users{Count: 5, HitsPerVisit: 4}
	wantAll(t, plan, OK, "")
	wantVisits(t, replicas[0].lengths(), 3, 4)
	wantVisits(t, replicas[1].lengths(), 2, 4)
}

func TestUsersAreSharedOut(t *testing.T) {
	plan := planFor("http://h", 100, time.Second)
	plan.Traffic.Users, plan.Of = &scenarios.Users{Count: 100, HitsPerVisit: 20}, 3
	var numbers []int64
	ending := map[int]int{}
	for plan.Part = range plan.Of {
		run := &runState{plan: plan, loops: 2, endpoints: make([]*endpoint, 4)}
		for loop := range run.loops {
			for _, c := range newDispatcher(run, mustTraffic(t, plan.Traffic), newRecorder(plan), loop).crowds {
				for _, u := range c.users {
					numbers = append(numbers, u.number)
					ending[u.left]++
				}
			}
		}
	}
	if slices.Sort(numbers); len(numbers) != 100 || len(slices.Compact(numbers)) != 100 || numbers[99] != 99 {
		t.Errorf("users %v", numbers)
	}
	for left := 1; left <= 20; left++ {
		if ending[left] != 5 { // 100 / 20
			t.Errorf("%d first visits have %d requests", ending[left], left)
		}
	}
}

// The server answers only when the one user has three hits in flight.
func TestUsersDelayNoHit(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		var mu sync.Mutex
		arrived, three := 0, make(chan struct{})
		plan := serve(func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			if arrived++; arrived == 3 {
				close(three)
			}
			mu.Unlock()
			select {
			case <-three:
				w.Header().Set("Set-Cookie", "sid=1")
			case <-r.Context().Done():
			}
		})
		plan.Closed, plan.Scenario = false, shape(constant(200, 300*time.Millisecond))
		plan.Traffic.Users = &scenarios.Users{Count: 1, HitsPerVisit: 100}
		wantAll(t, plan, OK, "")
	})
}

func TestUsersKeepCookiesOfRedirects(t *testing.T) {
	other := testServer(t, func(w http.ResponseWriter, r *http.Request) {
		if w.Header().Set("Set-Cookie", "foreign=1"); r.Header.Get("Cookie") != "" {
			w.WriteHeader(http.StatusBadRequest)
		}
	})
	plan := planFor(testServer(t, func(w http.ResponseWriter, r *http.Request) {
		switch cookie := r.Header.Get("Cookie"); {
		case r.URL.Path == "/" && cookie == "":
			w.Header().Set("Set-Cookie", "sid=1; Path=/in")
			http.Redirect(w, r, "/in/cart", http.StatusFound)
		case r.URL.Path == "/in/cart" && cookie == "sid=1":
			http.Redirect(w, r, other, http.StatusFound)
		default:
			w.WriteHeader(http.StatusBadRequest)
		}
	}), 50, 300*time.Millisecond)
	plan.Traffic.FollowRedirects, plan.Traffic.Users = true, &scenarios.Users{Count: 1, HitsPerVisit: 100}
	wantAll(t, plan, OK, "")
}

func TestUsersKeepTheirLogin(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		plan := serve(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/login" {
				w.Header().Set("Set-Cookie", "auth="+r.URL.RawQuery)
				return
			}
			auth, err := r.Cookie("auth")
			if cart, none := r.Cookie("cart"); err != nil || none == nil && cart.Value != auth.Value {
				w.WriteHeader(http.StatusUnauthorized)
				return
			}
			w.Header().Set("Set-Cookie", "cart="+auth.Value)
		})
		plan.Traffic.Users = &scenarios.Users{Count: 3, HitsPerVisit: 10}
		plan.Traffic.Login = &scenarios.Login{Save: []scenarios.Saved{{Name: "auth", Cookie: "auth"}},
			Hit: scenarios.Hit{Path: "/login?{{.name}}", Data: &scenarios.Data{Columns: []string{"name"}, Rows: [][]string{{"anna"}, {"bert"}}}}}
		plan.Traffic.Hits[0].Headers = []scenarios.Variable{scenarios.NewHeader("Cookie", "auth={{.auth}}")}
		wantAll(t, plan, OK, "")
		plan.Once = true
		if r, err := Run(t.Context(), plan); err != nil || len(r.Answers) != 1 || !r.Answers[0].Expected {
			t.Errorf("one request: %+v, %v", r.Answers, err)
		}
	})
}

func visitWith(room int, now time.Time, lines ...string) *visit {
	v := &visit{room: &cookieRoom{bytes: room}}
	for _, line := range lines {
		if c := parseSetCookie(line, "/"); c != nil {
			v.keep(c, now)
		}
	}
	return v
}

func TestCookieHeaderOfAVisit(t *testing.T) {
	now := time.Now()
	for _, c := range []struct{ set, file, want string }{
		{"", "", ""},
		{"a=1\nb=2\na=3", "", "b=2; a=3"},
		{`a="x y"`, "", `a="x y"`},
		{"a=1", "a=0;b=2", "a=1; b=2"},
		{"a=1\na=; Max-Age=0", "", ""},
		{"a=1\na=2; Path=/; Expires=Thu, 01 Jan 1970 00:00:00 GMT", "", ""},
		{"a=1; Max-Age=59\nb=2; Max-Age=61\nc=3; Max-Age=99999999999", "", "b=2; c=3"},
		{"a=1; Path=/shop\nb=2; Path=/sho\nc=3; Path=/shop/\nd=4; Path=/shop/cart\na=5; Path=/other", "",
			"d=4; c=3; a=1"},
	} {
		v := visitWith(cookiesOfOne, now, strings.Split(c.set, "\n")...)
		if got := v.header(c.file, "/shop/cart?n=1", now.Add(time.Minute)); got != c.want {
			t.Errorf("%q beside %q: %q, want %q", c.set, c.file, got, c.want)
		}
	}
}

func TestCookiesOfAVisitAreLimited(t *testing.T) {
	now := time.Now()
	v := visitWith(2*(3+cookieOverhead), now, "a=1", "b=2", "c=3", "huge="+strings.Repeat("x", 200))
	if got := v.header("", "/", now); got != "b=2; c=3" || len(v.room.notes()) != 1 {
		t.Errorf("%q, %q", got, v.room.notes())
	}
	plan := Plan{Traffic: scenarios.Traffic{Users: &scenarios.Users{Count: 65536}}, Of: 2}
	if room := newCookieRoom(plan); room.bytes != 1024 || room.notes() != nil { // 32 MiB / 32768
		t.Errorf("%d bytes for each", room.bytes)
	}
}

// No reply can break the next hit, or make a visit exceed its room.
func FuzzVisit(f *testing.F) {
	f.Add("a=1; Path=/x\nb=\"2\"; Max-Age=5\na=; Max-Age=0", "/x/y?z")
	f.Add("a=1\r\nX: 2\n=\n;", "")
	f.Fuzz(func(t *testing.T, lines, target string) {
		run, hit := &runState{cookies: newCookieWatch()}, &hitState{visit: visitWith(300, time.Time{})}
		run.takeCookies(&traffic{kinds: make([]hitKind, 1)}, hit, lines)
		size := 0
		for _, c := range hit.visit.cookies {
			size += c.size()
		}
		if header := hit.visit.header("own=1", target, time.Now()); size > 300 || !httpguts.ValidHeaderFieldValue(header) {
			t.Errorf("%d bytes: %q", size, header)
		}
	})
}

func TestUsersThatCannotWork(t *testing.T) {
	for says, change := range map[string]func(*scenarios.Traffic){
		"gRPC has no cookies":  func(t *scenarios.Traffic) { t.Protocol = scenarios.GRPCP },
		"the command sends":    func(t *scenarios.Traffic) { t.Command = []string{"true"} },
		"0 users":              func(t *scenarios.Traffic) { t.Users.Count = 0 },
		"0 requests per visit": func(t *scenarios.Traffic) { t.Users.HitsPerVisit = 0 },
	} {
		plan := planFor(testServer(t, http.NotFound), 1, time.Second)
		plan.Traffic.Users = &scenarios.Users{Count: 1, HitsPerVisit: 1}
		change(&plan.Traffic)
		if _, err := Run(t.Context(), plan); err == nil || !strings.Contains(err.Error(), says) || Check(plan.Traffic) == nil {
			t.Errorf("%v, want %q", err, says)
		}
	}
}

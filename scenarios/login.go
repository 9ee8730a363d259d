package scenarios

import (
	"fmt"
	"slices"
	"time"
)

// Login is a hit that is not measured. Values of its reply fill the templates of all other hits.
type Login struct {
	// URL is empty for that of the traffic.
	URL string `json:"url,omitempty"`
	Hit Hit    `json:"hit"`
	// Save has at least one value.
	Save []Saved `json:"save"`
	// Every is the time between two log-ins of a user; 0: as the reply says, or else never again.
	Every time.Duration `json:"every_ns,omitempty"`
}

// Saved is one value of a reply. Exactly one of JSON, Header and Cookie is given.
type Saved struct {
	Name string `json:"name"`
	// JSON is the path of a value in the body: "data.token"; the elements of a list are numbered from 0.
	JSON   string `json:"json,omitempty"`
	Header string `json:"header,omitempty"`
	Cookie string `json:"cookie,omitempty"`
}

// Names of the values that a log-in gives: the columns of its data, and what it saves.
func (l *Login) Names() []string {
	if l == nil {
		return nil
	}
	names := []string{}
	if l.Hit.Data != nil {
		names = append(names, l.Hit.Data.Columns...)
	}
	for _, s := range l.Save {
		names = append(names, s.Name)
	}
	return names
}

// AllHits are the measured ones, those around a trial, and the log-in.
func (t *Traffic) AllHits() []*Hit {
	var all []*Hit
	for _, list := range [][]Hit{t.Hits, t.Setup, t.Teardown} {
		for i := range list {
			all = append(all, &list[i])
		}
	}
	if t.Login != nil {
		all = append(all, &t.Login.Hit)
	}
	return all
}

func loginValue(l *Login) value {
	return object(l, "traffic.login", func() []field {
		return append([]field{
			{key: "url", value: scalar(&l.URL, baseURL()), doc: "The base URL of a separate log-in service. Default: the workload."},
			must(field{key: "save", value: list(&l.Save, 1, savedValue), doc: "Values to take from the reply, for use in the templates of other requests."}),
			{key: "every", value: scalar(&l.Every, duration(time.Second, longest)),
				doc: "Time between log-ins. Default: half the lifetime of the token (`expires_in`) or cookie. If the reply states no lifetime, Plimsoll logs in once."},
		}, callFields(&l.Hit)...)
	})
}

func savedValue(s *Saved) value {
	return object(s, "an entry of traffic.login.save", func() []field {
		return []field{
			must(field{key: "name", value: scalar(&s.Name, matching("a name of letters, digits and _", variableShape)), doc: "The saved value's name in templates: `token` gives `{{.token}}`."}),
			{key: "json", value: scalar(&s.JSON, text()), doc: "Saves this field of a JSON reply, such as access_token or data.token."},
			{key: "header", value: scalar(&s.Header, text()), doc: "Saves this header of the log-in reply."},
			{key: "cookie", value: scalar(&s.Cookie, text()), doc: "Saves this cookie of the log-in reply."},
		}
	})
}

// aroundValue is a hit before or after a trial.
func aroundValue(h *Hit) value {
	return object(h, "an entry of traffic.setup or traffic.teardown", func() []field { return callFields(h) })
}

func (r *reader) finishLogin(t *Traffic) {
	for i := range t.Setup {
		t.Setup[i].Name = fmt.Sprintf("traffic.setup %d", i+1)
	}
	for i := range t.Teardown {
		t.Teardown[i].Name = fmt.Sprintf("traffic.teardown %d", i+1)
	}
	if len(t.Setup)+len(t.Teardown) > 0 && t.Protocol == GRPCP && r.sound(&t.Protocol) {
		r.problem(r.at(&t.Setup, &t.Teardown), "these are HTTP requests, and the workload speaks grpc; remove them")
	}
	l := t.Login
	if l == nil {
		return
	}
	l.Hit.Name, l.Hit.BodyMarked = "traffic.login", true // a password, most likely
	if t.Protocol == GRPCP && l.URL == "" && r.sound(&t.Protocol) {
		r.problem(r.at(&t.Login), "a log-in is an HTTP request, and the workload speaks grpc; give traffic.login.url")
	}
	for i := range l.Save {
		s := &l.Save[i]
		given := 0
		for _, to := range []*string{&s.JSON, &s.Header, &s.Cookie} {
			if r.given(to) {
				given++
			}
		}
		if given != 1 {
			r.problem(r.at(s), "%d of json, header and cookie are given; exactly one is needed", given)
		}
		if names := l.Names(); slices.Index(names, s.Name) != len(names)-len(l.Save)+i {
			r.problem(r.at(&s.Name), "a second value is called %q", s.Name)
		}
	}
}

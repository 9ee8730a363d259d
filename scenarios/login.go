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
	// Before are the steps that come before Hit, such as the page with the form. They get the row of Hit.Data.
	Before []Hit `json:"before,omitempty"`
	Hit    Hit   `json:"hit"`
	// Save has the values to take from the reply to Hit.
	Save []Saved `json:"save"`
	// Every is the time between two log-ins of a user; 0: as the reply says, or else never again.
	Every time.Duration `json:"every_ns,omitempty"`
}

// Steps returns the requests of the log-in in their order. Each has the data of the log-in, and its own Save.
func (l *Login) Steps() []Hit {
	steps := append(slices.Clone(l.Before), l.Hit)
	steps[len(steps)-1].Save = l.Save
	for i := range steps {
		steps[i].Data = l.Hit.Data
	}
	return steps
}

// KeepsCookies reports whether the other requests send the cookies of the log-in, as a browser would. A log-in of one
// request that saves values gives them only those values.
func (l *Login) KeepsCookies() bool { return l != nil && (len(l.Before) > 0 || len(l.Save) == 0) }

// Names of the values that a log-in gives: the columns of its data, and what it saves.
func (l *Login) Names() []string {
	if l == nil {
		return nil
	}
	names := []string{}
	if l.Hit.Data != nil {
		names = append(names, l.Hit.Data.Columns...)
	}
	var saved []Saved
	for _, step := range l.Steps() {
		saved = append(saved, step.Save...)
	}
	return append(names, namesOf(saved)...)
}

// requests returns the addresses of the steps. l may be nil.
func (l *Login) requests() []*Hit {
	if l == nil {
		return nil
	}
	return append(addressesOf(l.Before), &l.Hit)
}

// SendsElsewhere reports whether h is a step of a log-in that goes to another service than the workload. l may be nil.
func (l *Login) SendsElsewhere(h *Hit) bool {
	return l != nil && l.URL != "" && slices.Contains(l.requests(), h)
}

// AllHits are the measured ones, those around a trial, and the log-in.
func (t *Traffic) AllHits() []*Hit {
	return slices.Concat(addressesOf(t.Hits), addressesOf(t.Setup), addressesOf(t.Teardown), t.Login.requests())
}

func addressesOf(hits []Hit) []*Hit {
	var all []*Hit
	for i := range hits {
		all = append(all, &hits[i])
	}
	return all
}

const loginSaveDoc = "Values to take from the reply, for use in the templates of other requests."

// loginValue reads a log-in, which is either one request or a list of steps.
func loginValue(l *Login) value {
	shared := func() []field {
		return []field{
			{key: "url", value: scalar(&l.URL, baseURL()), doc: "The base URL of a separate log-in service. Default: the workload."},
			{key: "every", value: scalar(&l.Every, duration(time.Second, longest)),
				doc: "Time between log-ins. Default: half the lifetime of the token or cookie. " +
					"If the reply states no lifetime, Plimsoll logs in once."},
		}
	}
	steps := func() field {
		return field{key: "steps", value: stepsValue(len(l.Before)+1, l.stepValue),
			doc: "Several requests in place of one, for example to " +
				"[log in through a form](load.md#a-log-in). " +
				"Each has the keys of a request, and `save`."}
	}
	l.Hit.setDefaults()
	v := object(l, "traffic.login", func() []field {
		return slices.Concat(shared(), []field{saveField(&l.Save, loginSaveDoc), steps()}, callFields(&l.Hit))
	})
	readRequest := v.read
	v.read = func(r *reader, n node) bool {
		count := countSteps(n.Node)
		if count == 0 {
			return readRequest(r, n)
		}
		if count > 1 {
			l.Before = make([]Hit, count-1)
		}
		return r.mapping(n, append(shared(), steps(), field{key: "data", value: dataValue(&l.Hit.Data)}))
	}
	return v
}

// stepValue reads the step with that index. The last step is Hit.
func (l *Login) stepValue(i int) value {
	h := &l.Hit
	save := &l.Save
	if i < len(l.Before) {
		h = &l.Before[i]
		save = &h.Save
	}
	v := object(h, "a step of traffic.login", func() []field {
		// Nothing of a log-in is measured, so its name only serves the reader of the file.
		named := field{key: "name", value: scalar(&h.Name, name()), doc: "Says what the step is for."}
		return append(stepFields(h), named, saveField(save, loginSaveDoc))
	})
	v.parts = nil // the page has these keys already
	return v
}

// aroundValue is a hit before or after a trial.
func aroundValue(h *Hit) value {
	return object(h, "an entry of traffic.setup or traffic.teardown", func() []field { return callFields(h) })
}

// finishAround checks the requests before and after a load.
func (r *reader) finishAround(t *Traffic) {
	for i := range t.Setup {
		t.Setup[i].Name = fmt.Sprintf("traffic.setup %d", i+1)
	}
	for i := range t.Teardown {
		t.Teardown[i].Name = fmt.Sprintf("traffic.teardown %d", i+1)
	}
	if len(t.Setup)+len(t.Teardown) > 0 && t.Protocol == GRPCP && r.sound(&t.Protocol) {
		r.problem(r.at(&t.Setup, &t.Teardown), "these are HTTP requests, and the workload speaks grpc; remove them")
	}
	for _, h := range append(addressesOf(t.Setup), addressesOf(t.Teardown)...) {
		r.finishHit(h, t, t.Login.Names(), nil)
	}
}

func (r *reader) finishLogin(t *Traffic) {
	l := t.Login
	if l == nil {
		return
	}
	if t.Protocol == GRPCP && l.URL == "" && r.sound(&t.Protocol) {
		r.problem(r.at(&t.Login), "a log-in is an HTTP request, and the workload speaks grpc; give traffic.login.url")
	}
	overHTTP := *t
	overHTTP.Protocol = HTTP1
	var saved []Saved
	for i, step := range l.Steps() {
		h := l.requests()[i]
		h.Name = "traffic.login"
		h.BodyMarked = true // a password, most likely
		h.Data = step.Data
		if r.sound(&l.Hit.Data) {
			r.finishHit(h, &overHTTP, nil, saved)
		}
		r.checkSaved(step.Save, step.Data)
		saved = append(saved, step.Save...)
	}
}

package recorded

import (
	"cmp"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Traffic is what was recorded, grouped. Its memory does not grow with the length of a log.
type Traffic struct {
	options Options
	fields  *fieldNames
	pattern *regexp.Regexp // nil: none
	secrets *secrets
	// file is the one that is being read, for messages.
	file string
	// described is true for OpenAPI and curl, which tell no shares or rates.
	described bool
	// takes chooses the calls of a log, and may change them; nil: all are taken.
	takes func(c *call, line string) bool

	// live has the calls in place of the kinds of hosts, if there is takes.
	live liveSample

	calls int64
	hosts map[string]*host
	// pages are the hosts that a HAR file may be about, the most likely first.
	pages [pageClues]string
	// remarks that concern no host.
	remarks remarks
	// formats of logs, by their calls; unreadable lines, by the first of each file; files without a call; other programs in a script.
	formats, unreadable, empty, notCurl counted
	firstEmpty                          error

	random *rand.Rand
	// below is the most that the draw of a sampled row may be; it falls when memory runs short.
	below float64
	// kindBytes and rowBytes are held by all kinds and by their samples.
	kindBytes, rowBytes int
	// interval is the time in seconds that a host's rates count together; intervals are those of all hosts.
	interval  uint32
	intervals int
}

// kind is a group of calls whose paths differ only in ids.
type kind struct {
	method, name string
	// shape is the path with a placeholder such as {id} in place of each value; empty: any path.
	shape string
	// operation is nil unless an OpenAPI document describes the calls.
	operation  *operation
	secretBody bool
	// ofMonitors is true for probes and scrapes. They become hits only if no other call can.
	ofMonitors bool
	calls      int64
	statuses   []int
	sample
}

const maxKindBytes = 24 << 20

func newTraffic(o Options) (*Traffic, error) {
	t := &Traffic{options: o, secrets: newSecrets(o.NotSecret), hosts: map[string]*host{}, remarks: remarks{},
		random: rand.New(rand.NewPCG(1, 1)), below: 1, interval: 1}
	var err error
	if t.fields, err = newFieldNames(o.Fields); err != nil {
		return nil, err
	}
	if o.Pattern != "" {
		t.pattern, err = userPattern(o.Pattern)
	}
	return t, err
}

func (t *Traffic) add(c call) {
	t.calls++
	h := t.hostOf(&c)
	if h == nil {
		t.remarks.of(otherHosts).add(c.host)
		return
	}
	if len(c.target) > maxTarget || len(c.body) > maxBody {
		c.leftOut, c.target = tooLarge, c.target[:min(len(c.target), 100)]
	}
	t.secrets.cleanTarget(&c)
	h.calls++
	if !c.unsent && !t.described {
		t.count(h, &c)
	}
	if t.takes != nil {
		t.keepLive(&c)
		return
	}
	switch {
	case c.leftOut == monitoring:
		t.keepMonitors(h, &c)
	case c.unsent:
	case c.status == noReply:
		h.remarks.of(failed).add("no reply")
		return
	case c.status >= 400:
		h.remarks.of(failed).add("status " + strconv.Itoa(c.status))
		return
	case c.leftOut == "":
		c.leftOut = t.refusalOf(&c)
	}
	var k *kind
	if c.leftOut == "" {
		t.secrets.cleanRest(&c)
		k = t.kindOf(h, &c)
	}
	if k == nil {
		h.remarks.of(cmp.Or(c.leftOut, tooMany)).add(label(c.method, shapeOf(c.target)))
		return
	}
	h.keep(&c)
	t.addTo(k, &c)
}

func (t *Traffic) addTo(k *kind, c *call) {
	k.calls++
	if c.status >= 200 && !slices.Contains(k.statuses, c.status) {
		k.statuses = append(k.statuses, c.status)
	}
	t.offer(k, c)
}

// keepMonitors keeps a probe or a scrape that did not fail, in case the recording has nothing else to send.
func (t *Traffic) keepMonitors(h *host, c *call) {
	if c.status == noReply || c.status >= 400 || t.refusalOf(c) != "" {
		return
	}
	t.secrets.cleanRest(c)
	if k := t.kindOf(h, c); k != nil {
		t.addTo(k, c)
	}
}

// kindOf is nil if there is no room for one more kind, and c can't join the others.
func (t *Traffic) kindOf(h *host, c *call) *kind {
	k := kind{method: c.method, name: c.name, shape: shapeOf(c.target), secretBody: c.secretBody}
	k.ofMonitors = c.leftOut == monitoring
	if c.operation != nil {
		k.operation = c.operation
		k.shape = c.operation.path
	}
	if h.kinds[k.key()] == nil && t.kindBytes > maxKindBytes {
		if !k.joinsOthers() {
			return nil
		}
		k.shape = ""
	}
	key := k.key()
	if h.kinds[key] == nil {
		made := k
		made.method, made.sample = strings.Clone(k.method), sample{first: rowOf(c), below: t.below}
		h.kinds[key] = &made
		t.kindBytes += 1000 + 2*len(key) + made.first.size() // with what Write needs to sort and join it
	}
	return h.kinds[key]
}

func (k *kind) key() string {
	return k.method + " " + k.shape + " " + k.name + " " + strconv.FormatBool(k.secretBody) +
		strconv.FormatBool(k.ofMonitors)
}

// route returns what the scenario file may say of the paths of k.
func (k *kind) route() string {
	if k.operation != nil {
		return k.shape
	}
	return withCommonWords(withoutValues(segmentsOf(k.shape)))
}

// joinsOthers reports whether k may share a hit with other rare kinds. A write needs its own, so that a user can delete it.
func (k *kind) joinsOthers() bool { return isRead(k.method) && k.name == "" && !k.secretBody }

func label(method, shape string) string { return method + " " + shape }

func shapeOf(target string) string {
	path, _, _ := strings.Cut(target, "?")
	segments := strings.Split(path, "/")
	for i, s := range segments {
		if isID(s) {
			segments[i] = anyID
		}
	}
	return strings.Join(segments, "/")
}

// isID reports whether a segment names one thing of many: a number, a UUID or hash, or a long token.
func isID(s string) bool {
	digits := count(s, '0', '9')
	hex := digits + count(s, 'a', 'f') + count(s, 'A', 'F') + strings.Count(s, "-")
	return digits > 0 && (digits == len(s) || len(s) >= 8 && hex == len(s)) ||
		digits > 2 && len(s) >= 16 && !strings.ContainsFunc(s, func(r rune) bool { return !isAlphanumeric(r) && !strings.ContainsRune("_=-", r) })
}

func count(s string, from, to byte) (n int) {
	for i := range len(s) {
		if from <= s[i] && s[i] <= to {
			n++
		}
	}
	return n
}

// mostJoined is how many kinds of hit a person still reads. mostHits is what a scenario file has room for.
const (
	mostJoined = 20
	mostHits   = 1000
)

// hitsOf returns the kinds of the hosts, the busiest first. Rare ones are joined into one for each method.
// It takes either those of users or those of monitors.
func (t *Traffic) hitsOf(hosts []*host, said remarks, ofMonitors bool) []*kind {
	alike := map[string][]*kind{}
	for _, h := range hosts {
		for _, k := range h.kinds {
			if k.ofMonitors != ofMonitors {
				continue
			}
			shown := *k
			shown.shape = k.route()
			key := k.key()
			if k.joinsOthers() {
				key = shown.key()
			}
			alike[key] = append(alike[key], &shown)
		}
	}
	var all []*kind
	for _, same := range alike {
		slices.SortFunc(same, func(a, b *kind) int { return cmp.Compare(a.first.order, b.first.order) })
		all = append(all, join(same, same[0].shape))
	}
	slices.SortFunc(all, func(a, b *kind) int {
		return cmp.Or(cmp.Compare(b.calls, a.calls), cmp.Compare(a.first.order, b.first.order))
	})
	var hits []*kind
	others := map[string][]*kind{}
	for _, k := range all {
		switch {
		case k.shape == "" || len(hits) >= mostJoined && k.joinsOthers() && !t.described:
			others[k.method] = append(others[k.method], k)
		case len(hits) < mostHits:
			hits = append(hits, k)
		default:
			said.of(tooMany).total += k.calls
			said.of(tooMany).name(label(k.method, k.shape), k.calls)
		}
	}
	for _, method := range []string{http.MethodGet, http.MethodHead, http.MethodOptions} {
		if rare := others[method]; rare != nil {
			hits = append(hits, join(rare, ""))
		}
	}
	return hits
}

func join(kinds []*kind, shape string) *kind {
	first := kinds[0]
	sum := &kind{method: first.method, name: first.name, shape: shape, secretBody: first.secretBody, sample: sample{first: first.first, below: 1}}
	sum.operation = first.operation
	for _, k := range kinds {
		sum.calls += k.calls
		sum.statuses = append(sum.statuses, k.statuses...)
		sum.rows, sum.below = append(sum.rows, k.rows...), min(sum.below, k.below)
	}
	sum.lower(sum.below)
	return sum
}

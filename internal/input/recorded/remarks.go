package recorded

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// remark says what was left out, guessed or changed. It follows "3 of 10 calls", and its %s lists what it concerns.
type remark string

const (
	otherHosts remark = "are left out: they went to other hosts: %s. --host NAME takes one of those, and " +
		"--host all takes all"
	failed      remark = "are left out: they failed: %s"
	noBodies    remark = "are left out: they change something, and a log has no bodies: %s"
	writesOff   remark = "are left out: they may change something: %s. --writes takes them too"
	upgraded    remark = "are left out: they open a WebSocket or a stream of events: %s"
	cached      remark = "are left out: the browser answered them itself, as from its cache: %s"
	notHTTP     remark = "are left out: they are not HTTP: %s"
	bodyMissing remark = "are left out: the file does not have their whole body: %s"
	bodyUnknown remark = "are left out: no example says what their body is: %s"
	tooLarge    remark = "are left out: their path is over 16 KiB, or their body over 8 MiB: %s"
	tooMany     remark = "are left out: there are too many kinds of request: %s"
	monitoring  remark = "are left out: they are probes, health checks or scrapes: %s. To test one, add it " +
		"to traffic.hits"
	ownCalls    remark = "are left out: the service made them itself: %s"
	actsLeftOut remark = "are left out: they look like actions, which may change data: %s. If one does not, add " +
		"it to traffic.hits"
	attacksLeftOut remark = "are left out: they look like attacks: %s"

	// aboutLogs has whole sentences as its names.
	aboutLogs remark = ""

	noHost         remark = "name no host, and are taken as calls to this one"
	noStatus       remark = "have no status that can be read, and are taken as successful. --field status=NAME or --pattern says where it is"
	noMethod       remark = "have no method, and are taken as GET"
	noTime         remark = "have no time that can be read, and do not count for the rates: %s"
	timeGuessed    remark = "have their time from a field that is not a usual one: %s. --field time=NAME names another"
	dateGuessed    remark = "have a date such as 01/02/2026. It is read as month/day where that is possible; the highest rate does not depend on it"
	proxyCached    remark = "were answered from the cache of the proxy that logged them. They are kept, so a service behind it gets more than it did"
	notModified    remark = "got 304 Not Modified. The test asks for the whole reply"
	headersLeftOut remark = "are sent without these headers: %s"
	headersChanged remark = "gain or lose these headers, because all requests of one kind get the same headers: %s"
	optionsIgnored remark = "have options of curl that are not taken over: %s. See the keys of traffic in docs/scenario-file.md"
	valuesMadeUp   remark = "have made-up values where the file has none: %s. Replace them with real ones"
	idsSpread      remark = "get random IDs from the range that the file states: %s"
	optionalLeft   remark = "are sent without their optional parameters: %s"

	secretRemoved remark = `had secrets in their path or query, which are removed: %s. --not-secret NAME keeps one`
	secretBody    remark = "have a secret in their body, so an environment variable replaces the whole body: %s. --not-secret NAME keeps one"
	secretDoubted remark = "keep values that look harmless, under names that could mean a secret: %s"
	mailReplaced  remark = "had an e-mail address in their path or query, which is now " + madeUpAddress + ": %s"
	binaryBody    remark = "have a binary body, in which a secret can't be found: %s"
)

// leavingOut are the remarks on calls that are not sent.
var leavingOut = []remark{
	otherHosts, failed, noBodies, writesOff, upgraded, cached, notHTTP, bodyMissing, bodyUnknown, tooLarge, tooMany,
	monitoring, ownCalls, actsLeftOut, attacksLeftOut,
}

// remarks count calls.
type remarks map[remark]*counted

func (r remarks) of(text remark) *counted {
	if r[text] == nil {
		r[text] = new(counted)
	}
	return r[text]
}

// add counts calls once for each of their remarks.
func (r remarks) add(all []remarkOn, calls int64) {
	for i, on := range all {
		if i == slices.IndexFunc(all, func(other remarkOn) bool { return other.remark == on.remark }) {
			r.of(on.remark).total += calls
		}
		if i == slices.Index(all, on) {
			r.of(on.remark).name(on.name, calls)
		}
	}
}

func (r remarks) join(other remarks) {
	for text, c := range other {
		sum := r.of(text)
		sum.total, sum.more = sum.total+c.total, sum.more || c.more
		for _, name := range slices.Sorted(maps.Keys(c.names)) {
			sum.nameWhole(name, c.names[name])
		}
	}
}

// lines puts what is left out first, and the most frequent first.
func (r remarks) lines(calls int64) []string {
	kept := func(text remark) int { return -lists.Count(leavingOut, func(r remark) bool { return r == text }) }
	var lines []string
	for _, text := range slices.SortedFunc(maps.Keys(r), func(a, b remark) int {
		return cmp.Or(cmp.Compare(kept(a), kept(b)), cmp.Compare(r[b].total, r[a].total), cmp.Compare(a, b))
	}) {
		if text == aboutLogs {
			lines = append(lines, lists.Map(slices.Sorted(maps.Keys(r[text].names)), printable)...)
			continue
		}
		lines = append(lines, fmt.Sprintf("%d of %d calls %s", r[text].total, calls, strings.Replace(string(text), "%s", r[text].String(), 1)))
	}
	return lines
}

// counted is a number of things, and the names of the first of them.
type counted struct {
	total int64
	names map[string]int64
	more  bool
}

const (
	maxNames   = 40
	namesShown = 12
)

func (c *counted) add(name string) {
	c.total++
	c.name(name, 1)
}

func (c *counted) name(name string, n int64) { c.nameWhole(name[:min(len(name), 100)], n) }

func (c *counted) nameWhole(name string, n int64) {
	switch _, known := c.names[name]; {
	case name == "":
	case !known && len(c.names) == maxNames:
		c.more = true
	case c.names == nil:
		c.names = map[string]int64{strings.Clone(name): n}
	default:
		c.names[strings.Clone(name)] += n
	}
}

// String lists the names, the most frequent first, with their counts where those tell more than the total.
func (c *counted) String() string {
	names := slices.SortedFunc(maps.Keys(c.names), func(a, b string) int { return cmp.Or(cmp.Compare(c.names[b], c.names[a]), cmp.Compare(a, b)) })
	shown := names[:min(len(names), namesShown)]
	for i, name := range shown {
		if shown[i] = printable(name); c.names[name] > 1 && c.names[name] != c.total {
			shown[i] += fmt.Sprintf(" (%d)", c.names[name])
		}
	}
	if c.more || len(shown) < len(names) {
		return strings.Join(shown, ", ") + " and more"
	}
	return strings.Join(shown, ", ")
}

// printable keeps the text of a file from steering a terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '?'
		}
		return r
	}, text)
}

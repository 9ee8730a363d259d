package recorded

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

var (
	camelHump = regexp.MustCompile(`([a-z])([A-Z])`)
	// sureActions begin a word anywhere. The other actions are whole words of a path, or of the value of one of actionKeys.
	sureActions = regexp.MustCompile(`-((log|sign|opt)-?(out|off)|unsub|end-?session|delete|remove|destroy|purge|flush|revoke|addto|send-?mail|shutdown)`)
	actions     = regexp.MustCompile(`-((log|sign|opt|check)-?(out|in|on|up)|(un)?(subscribe|follow|like|lock|block|ban|publish|install|link)|(de|re)?activate|` +
		`add|create|update|set|save|submit|write|del|drop|clear|reset|cancel|refund|pay|buy|transfer|` +
		`confirm|verify|approve|accept|reject|decline|invite|join|leave|vote|toggle|enable|disable|(re)?send|mark|ack|incr|track|click|callback|webhook|authorize|` +
		`run|exec|execute|trigger|cron|sync|import|migrate|refresh|reload|(re)?start|stop|pause|resume|retry|quit|kill|panic)-`)
	actionKeys = regexp.MustCompile(`(?i)(?:^|&)(?:action|act|do|cmd|command|op|operation|task|mode|_?method)=[^&]*|add-to-cart`)
)

// LooksLikeAction is true if a word of a path or its query says that even a GET may change something.
func LooksLikeAction(target string) bool {
	words := func(text string) string {
		return "-" + noName.ReplaceAllLiteralString(strings.ToLower(camelHump.ReplaceAllString(unescapePercent(text), "$1-$2")), "-") + "-"
	}
	path, query, _ := strings.Cut(target, "?")
	return sureActions.MatchString(words(target)) || actions.MatchString(words(path+" "+strings.Join(actionKeys.FindAllString(query, -1), " ")))
}

// Route is one kind of call to a live workload.
type Route struct {
	// Path has {id} or the like for what varies.
	Method, Path string
	// Share of all calls, 0–1.
	Share float64
	// Targets are real paths with their queries, and Statuses what they may be answered with besides 2xx.
	Targets  []string
	Statuses []int
	// Unsent says why a test does not send it; empty: it does.
	Unsent string
}

// Reasons for Route.Unsent.
const (
	Writes   = "only GET and HEAD are sent"
	IsAction = "it looks like an action"
)

// Routes lack the calls that failed, and the rarest of those that can't be sent.
func (l *Live) Routes() (all []Route) {
	t, h := l.traffic, l.traffic.hosts[""]
	if h == nil {
		return nil
	}
	for _, k := range t.hitsOf([]*host{h}, remarks{}) {
		_, path, _ := strings.Cut(label(k.method, cmp.Or(k.shape, "/{other}")), " ")
		r := Route{Method: k.method, Path: path, Share: float64(k.calls) / float64(t.calls), Statuses: k.statuses}
		for _, row := range slices.Backward(k.chosen()) { // the newest are the likeliest to exist
			r.Targets = append(r.Targets, row.target)
		}
		all = append(all, r)
	}
	for why, text := range map[remark]string{noBodies: Writes, notGET: Writes, action: IsAction, upgraded: "it opens a stream"} {
		names := h.remarks.of(why).names
		for _, name := range slices.Sorted(maps.Keys(names)) {
			method, path, _ := strings.Cut(name, " ")
			all = append(all, Route{Method: method, Path: path, Share: float64(names[name]) / float64(t.calls), Unsent: text})
		}
	}
	return all
}

// Rates are the highest, and the mean of the last five minutes that all logs have, in calls per second.
func (l *Live) Rates(now time.Time) (highest, lately float64) {
	line := l.traffic.timelineOf(slices.Collect(maps.Values(l.traffic.hosts)))
	if len(line.starts) == 0 {
		return 0, 0
	}
	from := max(l.Since.Unix(), now.Unix()-300)
	for start, calls := range line.calls {
		if start >= from {
			lately += float64(calls) / float64(max(now.Unix()-from, 1))
		}
	}
	return line.peak().rate(), lately
}

// WriteRoutes makes a hit of each route that is sent, with this Host header unless that is empty. names has one for each route.
func WriteRoutes(routes []Route, prefix, host string) (w Written, names []string) {
	w.Files = map[string][]byte{}
	taken := map[string]bool{}
	for _, r := range routes {
		k := &kind{method: r.Method, name: strings.TrimPrefix(r.Method+" ", "GET ") + r.Path, statuses: r.Statuses}
		if names = append(names, k.hitName(taken)); r.Unsent != "" {
			continue
		}
		h := hit{kind: k, name: names[len(names)-1], file: &w, said: remarks{}}
		k.shape = shapeOf(r.Targets[0])
		for _, target := range r.Targets {
			if h.rows = append(h.rows, row{target: target}); shapeOf(target) != k.shape {
				k.shape = ""
			}
			if host != "" {
				h.rows[len(h.rows)-1].headers = []header{{name: "Host", value: host}}
			}
		}
		w.Hits += h.text(100*r.Share, prefix)
	}
	return w, names
}

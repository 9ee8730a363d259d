// Package meaning tells what a PromQL query, a metric or a column counts. It lists the forms and the words that it knows, and gives a
// reason for everything else.
package meaning

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	requestWords = "request requests req reqs rq hits calls rps qps rpm qpm throughput"
	// neutralWords name a protocol, a server or a way to count. They leave the requests whole.
	neutralWords = "net http https grpc rpc api web app application server service incoming inbound received handled served processed " +
		"all total count counter sum rate irate value number num of job namespace deployment " +
		"django flask fastapi starlette express gin echo rails nodejs spring tomcat jetty caddy apache " + proxyWords
	proxyWords = "nginx ingress controller traefik haproxy envoy istio kong skipper backend"
	// otherWords only make a reason clearer, or question a column that would be the only choice.
	otherWords = "error errors err failed failure failures success 4xx 5xx rejected dropped retries timeouts cache ratio percent % " +
		"latency duration time ms p50 p90 p95 p99 quantile bucket cpu memory bytes kb mb mib size " +
		"queue queued pending flight inflight active concurrent concurrency connections users sessions lag"
)

func among(list, word string) bool { return slices.Contains(strings.Fields(list), word) }

// Name is what the words of a name say.
type Name struct {
	// Seconds is the time that the name counts over: 60 for "per minute". 0: it names no unit.
	Seconds float64
	PerPod  bool
	// Requests is true if a word names requests.
	Requests bool
	// Other is a word for something else than requests, Unknown any word that is not known, and Scale a word that may change the unit.
	Other, Unknown, Scale string
	words                 []string
}

const timeUnit = `(\d{0,5}) ?(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?)\b`

var (
	labelsAndPaths = regexp.MustCompile(`\{.*\}|\w+=\S+|(^|\s|\.\w+)/\S+/\S*|\b(GET|POST|PUT|DELETE) /\S*`)
	camelHump      = regexp.MustCompile(`([a-z])([A-Z])`)
	wordShape      = regexp.MustCompile(`[\pL\d]+|[/%]`)
	// The count of a histogram of response times counts requests.
	histogramCount = regexp.MustCompile(`( duration| latency)?( seconds| milliseconds| ms)? count\b`)
	perPod         = regexp.MustCompile(`(\bper|/) (pod|replica|instance|target)\b`)
	perTime        = regexp.MustCompile(`(?:\bper ?|(?:\b1 )?/ |\bincrease ?)` + timeUnit)
	rateWindow     = regexp.MustCompile(`\b(i?rate|rps|qps) ?\d+[smh]\b`)
	scaleWord      = regexp.MustCompile(`^(per|k|k[rq]p[sm]|kreq|thousands?|millions?|x?1000s?|` +
		`\d+[smhd]|\d*min|minutes?|hours?|hourly|daily)$`)
)

func wordsOf(text string) []string {
	return wordShape.FindAllString(strings.ToLower(camelHump.ReplaceAllString(text, "$1 $2")), -1)
}

// OfName reads whole words, and neither labels nor paths. The words of the workload's own name are known.
func OfName(name, workload string) (n Name) {
	text := strings.Join(wordsOf(labelsAndPaths.ReplaceAllString(name, " ")), " ")
	text = rateWindow.ReplaceAllString(histogramCount.ReplaceAllString(text, " count"), "$1")
	n.PerPod = perPod.MatchString(text)
	text = perPod.ReplaceAllString(text, "")
	unit := func(seconds float64, word string) {
		if n.Seconds != 0 && n.Seconds != seconds {
			n.Scale = word
		}
		n.Seconds = seconds
	}
	for _, found := range perTime.FindAllStringSubmatch(text, -1) {
		times, _ := strconv.ParseFloat(found[1], 64) // none is 0
		unit(cmp.Or(times, 1)*map[byte]float64{'s': 1, 'm': 60, 'h': 3600, 'd': 86400}[found[2][0]], found[0])
	}
	n.words = strings.Fields(perTime.ReplaceAllString(text, ""))
	for _, word := range n.words {
		switch {
		case among(requestWords, word):
			n.Requests = true
			if seconds := map[string]float64{"rps": 1, "qps": 1, "rpm": 60, "qpm": 60}[word]; seconds > 0 {
				unit(seconds, word)
			}
		case among(neutralWords, word) || slices.Contains(wordsOf(workload), word) && !among(otherWords, word):
		case among(otherWords, word):
			n.Other = cmp.Or(n.Other, word)
		case scaleWord.MatchString(word):
			n.Scale = cmp.Or(n.Scale, word)
		default:
			n.Unknown = cmp.Or(n.Unknown, word)
		}
	}
	if n.Seconds == 0 && n.Has("rate irate") && (n.Requests || n.Unknown == "") {
		n.Seconds = 1
	}
	return n
}

// Has is true if the name has any of these words.
func (n Name) Has(words string) bool {
	return slices.ContainsFunc(n.words, func(word string) bool { return among(words, word) })
}

// allRequests fails unless the name says "requests", and nothing that could narrow them.
func (n Name) allRequests(name string) error {
	if word := cmp.Or(n.Other, n.Scale, n.Unknown); n.Requests && word != "" {
		return fmt.Errorf("%s may not count all requests, because of the word %q", name, word)
	} else if !n.Requests {
		return fmt.Errorf("%s is not known to count requests", name)
	}
	return nil
}

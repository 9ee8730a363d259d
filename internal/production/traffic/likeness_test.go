package traffic

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// site gets three requests a second, to pages of 9,000, 30,000 and 4,000 bytes. Its copy is like it.
func site(t *testing.T) (Seen, Copy) {
	c := Copy{Learned: true, Cores: 0.2, Rate: 3, LiveCores: 0.2, File: "web.yaml", Replies: map[string]Reply{}}
	var lines []string
	for i, name := range []string{"news", "shop", "about"} {
		bytes := []int{9000, 30000, 4000}[i]
		lines = append(lines, strings.Replace(nginx("GET /"+name, "curl"), "200 5", fmt.Sprint("200 ", bytes), 1))
		c.Hits = append(c.Hits, scenarios.Hit{Name: name, Method: "GET", Path: "/" + name, Weight: 1})
		c.Replies[name] = Reply{Status: 200, Bytes: bytes}
	}
	return look(t, podOf(10*time.Minute, map[string][]string{"app": lines}, nil)), c
}

func answering(sizes ...int) func(*Copy) {
	return func(c *Copy) {
		for i, h := range c.Hits {
			c.Replies[h.Name] = Reply{Status: 200, Bytes: sizes[i]}
		}
	}
}

func TestUnlike(t *testing.T) {
	onePath := func(c *Copy) { c.Hits, c.LiveReplies = c.Hits[:1], map[string]Reply{"news": c.Replies["news"]} }
	byHand := func(c *Copy) { c.Learned = false }
	noData := func(c *Copy) { c.EmptyVolumes = []string{"data"} }
	cheap := func(c *Copy) { c.Cores /= 7 }
	faster := func(c *Copy) { c.Cores, c.Rate = 10*c.Cores, 10*c.Rate }
	for name, c := range map[string]struct {
		changes []func(*Copy)
		// want is in the doubt; empty: there is none.
		want string
	}{
		"the same":                    {},
		"the log has compressed size": {changes: []func(*Copy){answering(54000, 180000, 24000)}},
		"one page is smaller":         {changes: []func(*Copy){answering(9000, 900, 4000)}},
		"the user's own requests":     {changes: []func(*Copy){answering(900, 950, 4000), byHand}},
		"small error pages":           {[]func(*Copy){answering(900, 950, 4000)}, "GET /news gets 900 bytes"},
		"one large log-in page":       {[]func(*Copy){answering(40000, 40010, 40020)}, "probably needs a log-in"},
		"a seventh of the CPU":        {[]func(*Copy){cheap}, "of CPU in the copy"},
		"a cheap path":                {changes: []func(*Copy){onePath, cheap}},
		"a cheap path without data":   {[]func(*Copy){onePath, cheap, noData}, "its volume data is empty"},
		"idle work at a higher rate":  {changes: []func(*Copy){cheap, faster}},
		"no data at a higher rate":    {[]func(*Copy){cheap, faster, noData}, "of CPU in the copy"},
		"the live CPU is not known":   {changes: []func(*Copy){cheap, func(c *Copy) { c.LiveCores = 0 }}},
		"a path with a larger reply":  {[]func(*Copy){onePath, answering(30000)}, "and 9000 from a live Pod"},
		"a path that is redirected": {[]func(*Copy){onePath, func(c *Copy) {
			c.Replies["news"] = Reply{Status: 301, RedirectsTo: "https://blog.example"}
		}}, "{Host: blog.example, X-Forwarded-Proto: https}"},
	} {
		t.Run(name, func(t *testing.T) {
			seen, tested := site(t)
			for _, change := range c.changes {
				change(&tested)
			}
			d, unlike := seen.Unlike(tested)
			if unlike != (c.want != "") || !strings.Contains(d.Text, c.want) {
				t.Errorf("unlike: %t, %+v; want %q", unlike, d, c.want)
			}
		})
	}
}

func TestMostRequestsAreRefused(t *testing.T) {
	for refused, want := range map[int]string{1: "", 2: "needs a log-in"} {
		seen, tested := site(t)
		var o trial.Observation
		for _, h := range tested.Hits[:refused] {
			o.Refused = append(o.Refused, trial.KindLoad{Name: h.Name, Hits: 1, Statuses: map[int]int64{401: 1}})
		}
		after, _ := seen.After(o, true)
		if d, is := after.Refused(seen.Covered(), o, tested); is != (want != "") || !strings.Contains(d.Text, want) {
			t.Errorf("%d of 3 routes are refused: %+v", refused, d)
		}
	}
}

func TestThePublicAddressInALog(t *testing.T) {
	const line = `{"method": "GET", "path": "/orders", "status": 200, "http_host": %q, "x_forwarded_proto": %q}`
	for _, c := range []struct{ host, scheme, want string }{
		{"shop.example.com", "https", "https://shop.example.com"},
		{"shop.example.com:8080", "", "shop.example.com"},
		{"web", "https", ""},
		{"web.shop.svc.cluster.local", "", ""},
		{"10.0.0.7:8080", "", ""},
	} {
		logs := map[string][]string{"app": {fmt.Sprintf(line, c.host, c.scheme)}}
		if seen := look(t, podOf(time.Minute, logs, nil)); seen.Public.String() != c.want {
			t.Errorf("%s: %q, want %q; %v", c.host, seen.Public, c.want, seen.Looked)
		}
	}
}

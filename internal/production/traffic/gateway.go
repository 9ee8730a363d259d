package traffic

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Gateway is what passes the requests of users on to the Pods.
type Gateway struct {
	Pods []GatewayPod
	// AsServed turns a logged path and query into those that the Pod got. It is false if they are not known.
	AsServed func(host, target string) (string, bool)
}

// GatewayPod is one of an ingress controller.
type GatewayPod struct {
	// Program is like "traefik".
	Program string
	// Log has the kubelet's time in each line.
	Log func(context.Context) (io.ReadCloser, error)
}

// mostGatewayPods are read.
const mostGatewayPods = 12

// readGateway takes the requests that a gateway has passed on to these Pods.
func (w Workload) readGateway(ctx context.Context, pods []Pod) (c containerLog, doubts []string, err error) {
	g, err := w.Gateway(ctx)
	if err != nil {
		return c, nil, err
	}
	c.Live = recorded.NewLive(nil, w.Services) // no probe comes this way
	unclear := 0
	c.AsServed = func(host, target string) (string, bool) {
		served, ok := g.AsServed(host, target)
		if ok && served != target && recorded.LooksLikeAction(target) && !recorded.LooksLikeAction(served) {
			return target, true // it counts, and is never sent
		}
		if !ok {
			unclear++
		}
		return served, ok
	}
	unread := max(len(g.Pods)-mostGatewayPods, 0)
	for _, pod := range g.Pods[:len(g.Pods)-unread] {
		lines, err := pod.linesFor(ctx, pods)
		if len(lines) > 0 {
			c.name, err = "the gateway "+pod.Program, cmp.Or(err, c.Read(bytes.NewReader(lines)))
		}
		if err != nil {
			c.err, unread = err, unread+1
		}
	}
	if c.Calls() == 0 {
		return c, nil, cmp.Or(c.err, g.whyNoCalls(unclear))
	}
	if doubts = c.doubts(); unread > 0 {
		const partly = "the logs of %d of the gateway's %d Pods were not read, so the rate may be higher"
		doubts = append(doubts, fmt.Sprintf(partly, unread, len(g.Pods)))
	}
	if unclear > 0 {
		doubts = append(doubts, "it is not clear which path the Pods got for "+units.Count(unclear, "logged request"))
	}
	return c, doubts, nil
}

// whyNoCalls explains logs that gave no request. The Pods' path was not clear for so many of their lines.
func (g Gateway) whyNoCalls(unclear int) error {
	if unclear > 0 {
		return errors.New("it is not clear which path the Pods got for " + units.Count(unclear, "logged request"))
	}
	var programs []string
	for _, pod := range g.Pods {
		programs = lists.AppendNew(programs, pod.Program)
	}
	return fmt.Errorf("no request for these Pods was read in the log of %s; its access log may be off, "+
		"or another gateway may serve them", strings.Join(programs, " or "))
}

// These limit a gateway's log, in bytes.
const longestLine, mostKept = 1 << 20, 256 << 20

// linesFor keeps nothing of other workloads' requests.
func (g GatewayPod) linesFor(ctx context.Context, pods []Pod) (kept []byte, err error) {
	log, err := g.Log(ctx)
	if err != nil {
		return nil, err
	}
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, longestLine)
	for len(kept) < mostKept && lines.Scan() {
		if line := lines.Text(); slices.ContainsFunc(pods, func(p Pod) bool { return p.hasServed(line) }) {
			kept = append(append(kept, line...), '\n')
		}
	}
	return kept, cmp.Or(lines.Err(), log.Close())
}

// hasServed is true if a gateway's line has its address as a field. Before it started, that may have been another's.
func (p Pod) hasServed(line string) bool {
	if p.Address == "" || !strings.Contains(line, p.Address) {
		return false
	}
	stamp, _, _ := strings.Cut(line, " ")
	at, _ := time.Parse(time.RFC3339Nano, stamp) // then it is too early
	fields := strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == '"' })
	return at.After(p.Started) && slices.ContainsFunc([]string{"", "http://", "https://", "h2c://"},
		func(scheme string) bool { return slices.Contains(fields, scheme+p.Address) })
}

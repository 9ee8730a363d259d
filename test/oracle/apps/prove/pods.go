package main

import (
	"context"
	"encoding/json"
	"log"
	"sync"
	"time"
)

type kills struct {
	Restarts int `json:"restarts"`
	OOMKills int `json:"oom_kills"`
	// ChildrenUncounted: a container's cgroup could not be read, so OOMKills has only those that ended it.
	ChildrenUncounted bool `json:"children_uncounted,omitempty"`
}

// pods counts the kills of one application's live Pods. It looks often, because a Pod takes its counts with it.
type pods struct {
	app  string
	stop func()

	sync.Mutex
	// restarts are by Pod and container; oomKills and cgroups by the ID of a container.
	restarts, oomKills map[string]int
	cgroups            cgroups
	// fresh is what take has not yet returned.
	fresh kills
}

type pod struct {
	Metadata struct {
		UID, GenerateName string
		Labels            map[string]string
	}
	Status struct{ ContainerStatuses []container }
}

type container struct {
	Name, ContainerID string
	RestartCount      int
	State, LastState  struct {
		Running    *struct{}
		Terminated struct{ Reason, ContainerID string }
	}
}

func watchPods(app string) (*pods, error) {
	p := &pods{app: app, restarts: map[string]int{}, oomKills: map[string]int{}, cgroups: cgroups{}}
	if _, err := p.take(); err != nil { // earlier kills do not count
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	p.stop = stop
	go func() {
		for sleep(ctx, 10*time.Second) == nil {
			if err := p.look(); err != nil {
				log.Print(err)
			}
		}
	}()
	return p, nil
}

// take returns the kills since the last call.
func (p *pods) take() (kills, error) {
	err := p.look()
	p.Lock()
	defer p.Unlock()
	fresh := p.fresh
	p.fresh = kills{}
	return fresh, err
}

func (p *pods) look() error {
	text, err := kubectl("get", "pods", "-l", "app="+p.app, "-o", "json")
	if err != nil {
		return err
	}
	var list struct{ Items []pod }
	if err := json.Unmarshal([]byte(text), &list); err != nil {
		return err
	}
	p.Lock()
	defer p.Unlock()
	for _, pod := range list.Items {
		// A copy under test is killed on purpose, and may have the same label.
		if m := pod.Metadata; m.GenerateName == p.app+"-"+m.Labels["pod-template-hash"]+"-" {
			for _, c := range pod.Status.ContainerStatuses {
				p.count(m.UID, c)
			}
		}
	}
	return nil
}

func (p *pods) count(uid string, c container) {
	p.fresh.Restarts += raise(p.restarts, uid+"/"+c.Name, c.RestartCount)
	for _, end := range []struct{ Reason, ContainerID string }{c.State.Terminated, c.LastState.Terminated} {
		if end.Reason == "OOMKilled" {
			p.fresh.OOMKills += raise(p.oomKills, end.ContainerID, 1)
		}
	}
	if c.State.Running != nil {
		n, known := p.cgroups.oomKills(c.ContainerID)
		p.fresh.OOMKills += raise(p.oomKills, c.ContainerID, n)
		p.fresh.ChildrenUncounted = p.fresh.ChildrenUncounted || !known && p.cgroups[c.ContainerID] == ""
	}
}

// raise keeps the highest count, and returns by how much it rose.
func raise(counts map[string]int, key string, n int) int {
	rise := max(0, n-counts[key])
	counts[key] += rise
	return rise
}

// kubectl runs as the admin.
func kubectl(args ...string) (string, error) {
	return output("kubectl", append([]string{"-n", "apps", "--request-timeout=1m"}, args...)...)
}

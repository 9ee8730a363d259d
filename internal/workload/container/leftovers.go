package container

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/sleep"
)

const (
	// runLabel is on all that a run makes, and has its ID. Nothing else is ever removed. The image has the ID as its tag.
	runLabel, runImage = "plimsoll.dev/engine-run", "localhost/plimsoll-run"
	// keeperLabel marks the container that runs as long as its run is alive.
	keeperLabel = "plimsoll.dev/keeper"
	// settingUp is how long a run may be alive without a keeper.
	settingUp = time.Minute
	// settling is the time in which an engine sees that a run has died, and finishes the calls that it made last.
	settling = 3 * time.Second
)

// newRunID begins with the time.
func newRunID() string {
	return strconv.FormatInt(time.Now().Unix(), 36) + "-" + strings.ToLower(rand.Text()[:6])
}

func ageOf(run string) time.Duration {
	began, _, _ := strings.Cut(run, "-")
	seconds, _ := strconv.ParseInt(began, 36, 64) // else it is very old
	return time.Since(time.Unix(seconds, 0))
}

// holdings are what one run has in the engine.
type holdings struct {
	keeper container.ContainerState
	// removals are in an order that works.
	removals []func() error
}

// holdings are by the ID of their run.
func (e *Engine) holdings(ctx context.Context) (map[string]*holdings, error) {
	ours := client.Filters{}.Add("label", runLabel)
	containers, noContainers := e.api.ContainerList(ctx, client.ContainerListOptions{All: true, Filters: ours})
	volumes, noVolumes := e.api.VolumeList(ctx, client.VolumeListOptions{Filters: ours})
	images, noImages := e.api.ImageList(ctx, client.ImageListOptions{Filters: client.Filters{}.Add("reference", runImage)})
	networks, noNetworks := e.api.NetworkList(ctx, client.NetworkListOptions{Filters: ours})
	all := map[string]*holdings{}
	add := func(run string, remove func() error) {
		all[run] = cmp.Or(all[run], &holdings{})
		all[run].removals = append(all[run].removals, remove)
	}
	for _, c := range containers.Items {
		run := c.Labels[runLabel]
		if add(run, func() error { return e.remove(ctx, c.ID) }); c.Labels[keeperLabel] != "" {
			all[run].keeper = c.State
		}
	}
	for _, v := range volumes.Items {
		add(v.Labels[runLabel], func() error { return gone(e.api.VolumeRemove(ctx, v.Name, client.VolumeRemoveOptions{})) })
	}
	for _, i := range images.Items {
		for _, tag := range i.RepoTags {
			if run, is := strings.CutPrefix(tag, runImage+":"); is {
				add(run, func() error { return gone(e.api.ImageRemove(ctx, tag, client.ImageRemoveOptions{})) })
			}
		}
	}
	for _, n := range networks.Items {
		add(n.Labels[runLabel], func() error { return gone(e.api.NetworkRemove(ctx, n.ID, client.NetworkRemoveOptions{})) })
	}
	delete(all, "") // an engine that ignored the filter would have listed the user's own
	return all, cmp.Or(noContainers, noVolumes, noImages, noNetworks)
}

// remove ends a container, and removes it with its unnamed volumes. Podman would wait 10 s without the kill.
func (e *Engine) remove(ctx context.Context, id string) error {
	if id == "" {
		return nil
	}
	_, _ = e.api.ContainerKill(ctx, id, client.ContainerKillOptions{}) // it may have ended
	return gone(e.api.ContainerRemove(ctx, id, client.ContainerRemoveOptions{Force: true, RemoveVolumes: true}))
}

// gone is nil if a removal worked, or there was nothing to remove.
func gone[T any](_ T, err error) error {
	if errdefs.IsNotFound(err) {
		return nil
	}
	return err
}

// mostRounds of removing: one fails while the engine, or another run, is still removing the same.
const mostRounds = 10

// removeRuns removes all that the chosen runs have, until the engine lists nothing of them. It returns their IDs.
func (e *Engine) removeRuns(ctx context.Context, chosen func(run string, h *holdings) bool) (runs []string, err error) {
	for range mostRounds {
		all, unlisted := e.holdings(ctx)
		maps.DeleteFunc(all, func(run string, h *holdings) bool { return !slices.Contains(runs, run) && !chosen(run, h) })
		if err = unlisted; err == nil && len(all) == 0 {
			return slices.Compact(slices.Sorted(slices.Values(runs))), nil
		}
		if err != nil { // without the containers, no run looks alive
			clear(all)
		}
		for run, h := range all {
			runs = append(runs, run)
			for _, remove := range h.removals {
				err = errors.Join(err, remove())
			}
		}
		if err != nil && !sleep.For(ctx, time.Second) {
			break
		}
	}
	return nil, fault.NotRestored(fmt.Errorf("containers or volumes of a test may be left in the engine at %s: %w\n  run: plimsoll restore docker://",
		e.Host, cmp.Or(err, errors.New("it still lists them"))))
}

func (h *holdings) alive() bool {
	return h.keeper == container.StateRunning || h.keeper == container.StatePaused
}

// isDead spares a run that has not started its keeper yet.
func isDead(run string, h *holdings) bool {
	return h.keeper == container.StateExited || !h.alive() && ageOf(run) > settingUp
}

// Restore removes all that killed runs have left. It leaves running tests alone.
func (e *Engine) Restore(ctx context.Context, say func(string)) error {
	before, err := e.holdings(ctx)
	if err != nil {
		return fault.NotRestored(fmt.Errorf("list what the engine at %s holds: %w", e.Host, err))
	}
	if len(before) == 0 {
		say("nothing to remove in the container engine at " + e.Host)
		return nil
	}
	wait := settling
	for run, h := range before {
		if !h.alive() && !isDead(run, h) {
			wait = max(wait, min(settingUp-ageOf(run), settingUp))
		}
	}
	if wait > settling {
		say(fmt.Sprintf("a run may still be starting; waiting %.0f s to tell", wait.Seconds()))
	}
	sleep.For(ctx, wait)
	removed, err := e.removeRuns(ctx, func(run string, h *holdings) bool { return before[run] != nil && !h.alive() })
	if err != nil {
		return err
	}
	for _, run := range slices.Sorted(maps.Keys(before)) {
		if slices.Contains(removed, run) {
			say(removedText(run))
		} else {
			say("run " + run + " was alive, so its containers are left alone")
		}
	}
	return nil
}

func removedText(run string) string {
	return "removed what the killed run " + run + " left in the container engine"
}

package kube

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Guard restores a workload if the run that is changing the workload dies.
type Guard struct {
	Client *kubernetes.Client
	Target deployed.Target
	// Run is the run to wait for. It starts its guard before its first change. Empty: whoever holds the Lease.
	Run string
	// Watching is called once the guard can do its work.
	Watching func() error
	Say      func(string)
	// Also removes whatever else the dead run left, as in RestoreAll.
	Also func(context.Context, deployed.Target) error
}

// A run may first have to take its Lease from a dead one, which takes 30 s. If it died before that, the guard has to be
// gone within 90 s. New rights take a while to be in force.
const (
	leasedWithin  = time.Minute
	grantedWithin = 20 * time.Second
)

// Watch waits for the run to end, and restores the workload if the run dies. It returns once nobody holds the Lease any
// more. Watch can safely try to restore again and again, because an attempt changes nothing while any run renews the
// Lease.
func (g Guard) Watch(ctx context.Context) error {
	ctx = kubernetes.Persistent(ctx) // after a long outage the workload still has to be restored
	held, err := g.await(ctx)
	for err == nil && held {
		err = restoreBy(ctx, g.inherit, g.Client, g.Target, func(string) {}, g.Also)
		switch {
		case err == nil:
			g.Say(fmt.Sprintf("restored %s: its run had died", g.Target))
			return nil
		case errors.Is(err, kubernetes.ErrReleased):
			return nil
		case !errors.Is(err, kubernetes.ErrHeld):
			g.Say(err.Error())
			if err := pause(ctx); err != nil {
				return err
			}
		}
		_, held, err = kubernetes.HolderOf(ctx, g.Client, g.Target.Namespace, g.Target.Lease())
	}
	return err
}

// heir returns the name under which the guard holds the Lease. If the guard's Pod is restarted, the next guard
// recognizes the Lease by this name.
func (g Guard) heir() string { return "guard-of-" + g.Run }

func (g Guard) inherit(
	ctx context.Context, c *kubernetes.Client, namespace, name, run string, waiting func(kubernetes.Holder),
) (*kubernetes.Lease, error) {
	if g.Run != "" {
		run = g.heir()
	}
	return kubernetes.Inherit(ctx, c, namespace, name, run, waiting)
}

// await waits until the guarded run holds the Lease. held is false if the run does not take the Lease within
// leasedWithin. If g.Run is empty, await only reports whether anybody holds the Lease.
func (g Guard) await(ctx context.Context) (held bool, err error) {
	told := false
	for began := time.Now(); time.Since(began) < leasedWithin; {
		h, held, err := kubernetes.HolderOf(ctx, g.Client, g.Target.Namespace, g.Target.Lease())
		if err != nil && (!apierrors.IsForbidden(err) || time.Since(began) > grantedWithin) {
			return false, err
		}
		if err == nil && !told {
			told = true
			if err := g.Watching(); err != nil {
				return false, err
			}
		}
		if (held && (g.Run == "" || h.Run == g.Run || h.Run == g.heir())) || (told && g.Run == "") {
			return held, nil
		}
		if err := pause(ctx); err != nil {
			return false, err
		}
	}
	return false, nil
}

func pause(ctx context.Context) error { return scene{}.wait(ctx, time.Second) }

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/observer/kube"
)

type safetyOptions struct {
	// Setup makes what counters and guard need in the namespace, after asking.
	Setup bool
	// Guard is a Pod that restores the workload if this run dies.
	Guard bool
	// AbortWhen is a PromQL condition that ends the run.
	AbortWhen string
}

func (o *safetyOptions) register(f *pflag.FlagSet) {
	f.BoolVar(&o.Setup, "setup", false, "kubernetes: first create the ServiceAccounts and roles that a run needs; asks before it does")
	f.BoolVar(&o.Guard, "guard", true, "kubernetes: keep a small Pod in the cluster that restores everything if this run dies")
	f.StringVar(&o.AbortWhen, "abort-when", "", "kubernetes: stop the load and restore everything as soon as this `PromQL` condition has a result, as an alert would fire; needs --prometheus-url")
}

func (o safetyOptions) validate(prometheus string) error {
	if o.AbortWhen != "" && prometheus == "" {
		return usage(errors.New("--abort-when needs --prometheus-url"))
	}
	return nil
}

// unguarded says why there can be no guard, and what follows from that; "" if there can.
func (r *clusterRun) unguarded(ctx context.Context, namespace string) string {
	why := "--guard=false"
	if r.safety.Guard {
		err := guarded(ctx, r.client, namespace)
		if err == nil {
			return ""
		}
		why = err.Error()
		if apierrors.IsNotFound(err) {
			why = fmt.Sprintf("namespace %s has no ServiceAccount %s; --setup creates it", namespace, agent.GuardAccount)
		}
	}
	return fmt.Sprintf("no guard: %s\n  If this run is killed, nothing is restored until somebody runs: plimsoll restore -n %s", why, namespace)
}

// guarded is nil if the namespace has the guard's account.
func guarded(ctx context.Context, client *kubernetes.Client, namespace string) error {
	_, err := client.Typed.CoreV1().ServiceAccounts(namespace).Get(ctx, agent.GuardAccount, metav1.GetOptions{})
	return err
}

// startGuard starts the guard, if possible. A copy may go without; a live object may not.
func (r *clusterRun) startGuard(ctx context.Context) error {
	if !r.guarded {
		return nil
	}
	t := r.workload.Target()
	job := agent.GuardJob{Client: r.client, Namespace: t.Namespace, Image: r.Image, Args: []string{t.String(), "--run", r.workload.Run()},
		AtMost: r.goal.Tuning.MaxTime + readerMargin, Labels: agentLabels(t), Template: r.template, Notice: r.app.notice}
	end, err := job.Start(ctx)
	switch {
	case err == nil:
		r.endGuard = end
		return nil
	case errors.Is(err, agent.ErrImage), ctx.Err() != nil: // the load needs the same image
		return err
	case r.Live:
		return fmt.Errorf("%w\n  To run without a guard, add --guard=false", err)
	}
	r.app.notice(fmt.Sprintf("no guard: %v\n  If this run is killed, the copy stays until somebody runs: plimsoll restore -n %s", err, t.Namespace))
	return nil
}

// unanswered is how long --abort-when may stay unknown: a user who asked for protection must have it.
const unanswered = 30 * time.Second

// watchProduction sets the alarms. It fails if the condition can't be read or is true already.
func (r *clusterRun) watchProduction(ctx context.Context) error {
	production, err := r.workload.Production(ctx)
	if err != nil {
		return err
	}
	r.alarms = []runner.Alarm{production.Harmed}
	if r.safety.AbortWhen == "" {
		return nil
	}
	prometheus := r.metrics.client(3 * time.Second)
	is, err := prometheus.True(ctx, r.safety.AbortWhen)
	if err == nil && is {
		err = errors.New("it is true already")
	}
	if err != nil {
		return fmt.Errorf("--abort-when: %w", err)
	}
	r.alarms = append(r.alarms, func(ctx context.Context) string { return r.whenTrue(ctx, prometheus) })
	return nil
}

// whenTrue waits until the condition of --abort-when is true.
func (r *clusterRun) whenTrue(ctx context.Context, prometheus *kube.Prometheus) string {
	next := time.NewTicker(time.Second)
	defer next.Stop()
	for answered := time.Now(); ; {
		select {
		case <-ctx.Done():
			return ""
		case <-next.C:
		}
		is, err := prometheus.True(ctx, r.safety.AbortWhen)
		switch {
		case err == nil && is:
			return "--abort-when is true: " + r.safety.AbortWhen
		case err == nil:
			answered = time.Now()
		case time.Since(answered) > unanswered && ctx.Err() == nil:
			return "--abort-when can't be read: " + err.Error()
		}
	}
}

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/display/livepage"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/operator"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/operator/pod"
	"github.com/plimsoll/plimsoll/internal/operator/policy"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
)

func (a *app) operatorCommand() *cobra.Command {
	var config operator.Config
	var kubectl cluster.Config
	var template string
	c := &cobra.Command{
		Use:   "operator",
		Short: "Run the LoadTests that teams declare in a cluster",
		Long: `Runs the LoadTests of a cluster: on a schedule, for each new image, as a gate of a rollout, or when a person
creates a LoadTestRun. Each run is a Job that tests a copy of the workload.
The copy uses the workload's real database (docs/safety.md).

The chart or deploy/operator.yaml starts it in the cluster: docs/operator.md.`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			chosen := image.Choose(config.Image, version())
			if chosen.Missing != nil {
				return usage(chosen.Missing)
			}
			if template != "" {
				text, err := input.ReadText(template, a.In, input.MaxSmallFile)
				if err == nil {
					config.PodTemplate, err = agent.ReadPodTemplate(text)
				}
				if err != nil {
					return usage(fmt.Errorf("--pod-template: %w", err))
				}
			}
			client, err := connect(c.Context(), kubectl.Kubectl)
			if err != nil {
				return err
			}
			config.Image, config.Log = chosen.Name, logr.FromSlogHandler(slog.NewTextHandler(a.Err, nil))
			return operator.Run(c.Context(), client, config)
		},
	}
	f := c.Flags()
	f.StringSliceVar(&config.Namespaces, "namespaces", nil, "serve only these `namespaces` (default: all)")
	f.IntVar(&config.MaxRuns, "max-runs", 3, "maximum number of concurrent runs")
	f.IntVar(&config.MaxRunsPerNamespace, "max-runs-per-namespace", 0,
		"maximum number of concurrent runs per namespace (default: --max-runs minus 1 but at least 1, or --max-runs if only one namespace is served)")
	f.StringSliceVar((*[]string)(&config.Allow), "allow", nil, "let LoadTests use these restricted `features`: "+strings.Join(policy.Words(), ", "))
	f.StringVar(&config.Image, "image", "", "`image` for Plimsoll's own Pods, of the same version as the operator (default: the release image)")
	f.StringVar(&template, "pod-template", "", "`file` with a Pod manifest that adds pull secrets, tolerations, labels or resources to Plimsoll's own Pods")
	f.StringVar(&config.Listen, "listen", ":8080", "`address` that serves /metrics and the webhooks for rollout gates")
	registerKubectl(f, &kubectl)
	c.PreRunE = func(*cobra.Command, []string) error {
		if f.Changed("namespace") {
			return usage(fmt.Errorf("-n would not keep the operator to a namespace; write --namespaces %s", *kubectl.Kubectl.Namespace))
		}
		return nil
	}
	return c
}

// agentRunCommands are the containers of a LoadTestRun's Pod.
func (a *app) agentRunCommands() []*cobra.Command {
	command := func(name, short string, do func(*pod.Pod, context.Context) error) *cobra.Command {
		p := &pod.Pod{Version: version(), LookupEnv: a.lookupEnv}
		c := &cobra.Command{Use: name + " ORDER", Short: short, Args: cobra.ExactArgs(1), RunE: func(c *cobra.Command, args []string) error {
			if err := json.Unmarshal([]byte(args[0]), &p.Order); err != nil {
				return usage(fmt.Errorf("the order of the operator: %w", err))
			}
			view := a.newView(&livepage.Servers{})
			defer view.end()
			p.Log = view.listen
			return do(p, c.Context())
		}}
		c.Flags().StringVar(&p.Shared, "shared", api.Shared, "directory that the containers share")
		return c
	}
	return []*cobra.Command{
		command("run", "Run the session of a LoadTestRun", (*pod.Pod).Run),
		command("propose", "Open the pull request of a LoadTestRun", (*pod.Pod).Propose),
		command("finish", "Report the pull request to the operator", (*pod.Pod).Finish),
	}
}

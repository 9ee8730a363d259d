package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/loadgen/wire"
	"github.com/plimsoll/plimsoll/observer/kube"
)

// readAgent writes the counters of kubelets to its log.
type readAgent struct {
	wanted   kube.Filter
	nodes    []string // name=address
	insecure bool
	account  string
	pace     time.Duration
}

func (a *app) agentReadCommand() *cobra.Command {
	var r readAgent
	c := &cobra.Command{
		Use:   "read",
		Short: "Read the metrics of Pods from the kubelets of their nodes and write them to standard output",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			rows := wire.NewRowWriter(unmuted(a.Out))
			return r.run(c.Context(), rows.Write)
		},
	}
	f := c.Flags()
	f.StringVar(&r.wanted.Namespace, "namespace", "", "namespace of the Pods")
	f.StringArrayVar(&r.wanted.Prefixes, "pods", nil, "how the names of the Pods begin; by default all of the namespace")
	f.StringArrayVar(&r.nodes, "node", nil, "a node and its address, name=address")
	f.BoolVar(&r.insecure, "kubelet-insecure-tls", false, "do not check the certificates of kubelets")
	f.StringVar(&r.account, "account", agent.AccountDir, "directory with token and ca.crt")
	f.DurationVar(&r.pace, "pace", 0, "pause between two readings")
	return c
}

func (r readAgent) run(ctx context.Context, emit func([]byte) error) error {
	addresses := map[string]string{}
	for _, n := range r.nodes {
		name, address, found := strings.Cut(n, "=")
		if !found || name == "" || net.ParseIP(address) == nil {
			return usage(fmt.Errorf("--node: %q given; allowed: name=address", n))
		}
		addresses[name] = address
	}
	if len(addresses) == 0 {
		return usage(errors.New("--node is missing: nothing to read"))
	}
	source, err := agent.DirectKubelets(addresses, r.wanted, r.account, r.insecure)
	if err != nil {
		return err
	}
	return kube.Collect(ctx, source, slices.Sorted(maps.Keys(addresses)), r.pace, emit)
}

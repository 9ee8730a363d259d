package kubernetes

import (
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/plimsoll/plimsoll/internal/display/shell"
)

// Context is how a command line reaches a cluster.
type Context struct {
	// Name is that of the kubeconfig's context; empty inside a Pod. Kubeconfig is empty unless a flag names one.
	Name, Kubeconfig string
}

// ContextOf is the context that flags name, else the current one.
func ContextOf(flags *genericclioptions.ConfigFlags) Context {
	c := Context{Name: *flags.Context, Kubeconfig: *flags.KubeConfig}
	if c.Name == "" {
		config, _ := flags.ToRawKubeConfigLoader().RawConfig() // connecting reports a broken file
		c.Name = config.CurrentContext
	}
	return c
}

// Flags end a printed command for kubectl or plimsoll, so that it reaches the same place whatever is current when it is pasted. Each begins
// with a space.
func (c Context) Flags(namespace string) string {
	return shell.Flag("n", namespace).With("context", c.Name).With("kubeconfig", c.Kubeconfig).String()
}

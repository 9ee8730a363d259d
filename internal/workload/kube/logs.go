package kube

import (
	"context"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// cutMessage is a little below the 2,048 bytes to which a kubelet cuts the end of a log for a termination message.
const cutMessage = 2000

// ReadSecrets gives the run's filter the values that these Pods take from Secrets. Call it before the Pods start.
func (k *Kube) ReadSecrets(ctx context.Context, pods ...core.PodSpec) {
	sources := k.SettingSources(ctx, true)
	for _, pod := range pods {
		k.options.Secrets.AddForeign(sources.Resolve(pod).SecretValues())
	}
}

// Quote returns the lines of a text that a container wrote, without secrets. If a Secret of the run could not be read,
// it returns one line that says so instead, after the words by which a runtime has said that it lacks memory.
func (k *Kube) Quote(text string) []string {
	if len(text) >= cutMessage { // the first word may be the end of a secret, which no filter knows
		text = text[strings.IndexAny(text+" ", " \n"):]
	}
	if text = strings.TrimSpace(text); text == "" {
		return nil
	}
	if unread := k.options.Secrets.Unread(); unread != "" {
		words := trial.HideInOutput(text, func(string) string { return "" })
		return []string{strings.TrimSpace(words + " (its output is not shown, because " + unread + " can't be read)")}
	}
	return lists.Map(strings.Split(text, "\n"), func(line string) string {
		return trial.HideInOutput(line, k.options.Secrets.Foreign)
	})
}

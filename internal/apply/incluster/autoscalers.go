package incluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/trial"
)

// autoscalers are changes that the cluster would accept.
type autoscalers []autoscalerChange

// autoscalerChange has two merge patches.
type autoscalerChange struct {
	trial.AutoscalerChange
	in       objects.Store
	do, undo []byte
	// flags lead a printed command to its context and namespace.
	flags string
}

// prepareAutoscalers changes nothing. It refuses an autoscaler that somebody would revert.
func prepareAutoscalers(ctx context.Context, c *kubernetes.Client, namespace string, changes []trial.AutoscalerChange) (autoscalers, error) {
	var all autoscalers
	for _, change := range changes {
		one, err := prepareAutoscaler(ctx, c, namespace, change)
		if err != nil {
			return nil, fmt.Errorf("%s %s has to change with these values: %w", change.Kind, change.Name, err)
		}
		all = append(all, one)
	}
	return all, nil
}

func prepareAutoscaler(ctx context.Context, c *kubernetes.Client, namespace string, change trial.AutoscalerChange) (autoscalerChange, error) {
	one := autoscalerChange{AutoscalerChange: change, flags: c.Context.Flags(namespace)}
	resource, known := kube.AutoscalerResource(change.Kind)
	if !known {
		return one, errors.New("it is not an autoscaler")
	}
	one.in = objects.StoreOf(c, resource, namespace)
	o, err := one.in.Read(ctx, change.Name)
	if err != nil {
		return one, err
	}
	if by := kubernetes.ManagedBy(&o); by != "" {
		return one, fmt.Errorf("%s manages it and would revert that; write the values to its source in Git: plimsoll report -o kustomize", by)
	}
	var patch struct{ Spec map[string]any }
	if err := yaml.Unmarshal([]byte(change.Patch), &patch); err != nil {
		return one, err
	}
	// Both are plain JSON: this can't fail.
	one.do, _ = json.Marshal(map[string]any{"spec": patch.Spec})
	one.undo, _ = json.Marshal(map[string]any{"spec": inverse(patch.Spec, objects.Path{"spec"}.At(o.Object))})
	return one, one.send(ctx, one.do, meta.DryRunAll)
}

// inverse is the merge patch that undoes patch on an object that has was.
func inverse(patch, was any) any {
	changes, merged := patch.(map[string]any)
	fields, existed := was.(map[string]any)
	if !merged || !existed {
		return was
	}
	undo := map[string]any{}
	for key, change := range changes {
		undo[key] = inverse(change, fields[key])
	}
	return undo
}

func (a autoscalerChange) send(ctx context.Context, patch []byte, dryRun ...string) error {
	return kubernetes.Retry(ctx, func(ctx context.Context) error {
		_, err := a.in.Patch(ctx, a.Name, types.MergePatchType, patch, meta.PatchOptions{FieldManager: appliedBy, DryRun: dryRun})
		return err
	})
}

// apply makes all changes, or none.
func (all autoscalers) apply(ctx context.Context) error {
	for i, a := range all {
		if err := a.send(ctx, a.do); err != nil {
			return errors.Join(fmt.Errorf("change %s %s: %w", a.Kind, a.Name, err), all[:i+1].undo(ctx))
		}
	}
	return nil
}

// undo also works after ctx is cancelled.
func (all autoscalers) undo(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTime)
	defer cancel()
	for _, a := range all {
		if failed := a.send(ctx, a.undo); failed != nil {
			err = errors.Join(err, fmt.Errorf("%s %s may still be changed: %w; to undo that: %s", a.Kind, a.Name, failed, a.undoCommand()))
		}
	}
	return err
}

// undoCommands do what undo does.
func (all autoscalers) undoCommands() []string { return lists.Map(all, autoscalerChange.undoCommand) }

func (a autoscalerChange) undoCommand() string {
	return fmt.Sprintf("kubectl patch %s/%s --type merge%s%s", a.Kind, a.Name, shell.Flag("p", string(a.undo)), a.flags)
}

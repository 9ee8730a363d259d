package opener

import (
	"context"
	"errors"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/workload/container"
)

// Restore undoes what killed runs left of these objects, or in the container engine if the name is an image or a Compose file. Without
// names it looks in the engine, if one answers, and in the cluster.
func Restore(ctx context.Context, c cluster.Config, names []string, everywhere bool, say func(string)) error {
	isDocker := func(name string) bool { _, is := subject.ParseDocker(name); return is }
	objects := slices.DeleteFunc(slices.Clone(names), isDocker)
	named := len(objects) < len(names)
	if len(objects) > 0 && !named {
		return c.Restore(ctx, objects, everywhere, say)
	}
	engine, err := container.Connect(ctx)
	if err != nil && !named {
		return c.Restore(ctx, nil, everywhere, say)
	}
	if err == nil {
		defer engine.Close()
		err = engine.Restore(ctx, say)
	}
	switch err = fault.NotRestored(err); {
	case named && len(objects) == 0:
		return err
	case !named && !everywhere && !c.NamesCluster():
		say("no cluster was checked, because there is no kubeconfig")
		return err
	}
	return errors.Join(err, c.Restore(ctx, objects, everywhere, say))
}

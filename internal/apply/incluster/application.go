package incluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/reports"
)

// errShown ends the first pass over a workload, in the place of the question.
var errShown = errors.New("the change was only shown")

// applyApplication shows and checks the changes of all workloads, and asks once. Then it rolls them out one after the other, the entry last.
func applyApplication(ctx context.Context, c Config, client *kubernetes.Client, path string, whole apply.Whole) error {
	show := c
	show.Confirm = func(context.Context) error { return errShown }
	var changing []apply.Result
	for _, result := range slices.Backward(whole.Results) {
		a := applying{Config: show, client: client, path: path, result: result, confirmRecord: c.Confirm}
		switch err := a.write(ctx); {
		case errors.Is(err, errShown):
			changing = append(changing, result)
		case err != nil:
			return err
		}
	}
	if len(changing) == 0 {
		c.Say("all workloads already have these requests and limits")
		return nil
	}
	if err := c.Confirm(ctx); err != nil {
		return err
	}
	c.Confirm = func(context.Context) error { return nil }
	all := applying{Config: c, client: client, path: path, result: whole.Results[0]}
	for _, result := range changing {
		a := applying{Config: c, client: client, path: path, result: result, agreed: true, confirmRecord: c.Confirm}
		if err := a.write(ctx); err != nil && len(all.undo) > 0 {
			return fmt.Errorf("%s: %w\n  The workloads before it keep their new values. To undo them: %s", result.Target, err, strings.Join(all.undo, "\n  and: "))
		} else if err != nil {
			return fmt.Errorf("%s: %w", result.Target, err)
		}
		all.undo, all.unfollowed = append(all.undo, a.undo...), all.unfollowed || a.unfollowed
		all.doubts = append(all.doubts, a.doubts...)
	}
	c.Say(all.outcome("Changed: the new values are on "+units.Count(len(changing), "workload"), reports.Cost(whole.Report)).Text(nil))
	return nil
}

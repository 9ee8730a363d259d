package sources

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
	"github.com/plimsoll/plimsoll/trial"
)

// makeAbsolute prepares the autoscaler of the checkout for an absolute target, and returns the value to write.
// That is a percentage if the manifest can hold no other target: autoscaling/v1 has none, and charts offer none.
func (c *changer) makeAbsolute(scaler trial.AutoscalerChange, percent trial.ChangedValue,
	patch any) trial.ChangedValue {
	v := percent.AsAbsolute()
	name := scaler.Kind + " " + scaler.Name + " " + v.Name
	onlyPercentages := render.Word(c.Value, "apiVersion") == "autoscaling/v1" || (c.Root != nil && c.Root.Chart != nil)
	if onlyPercentages {
		c.warnings = append(c.warnings, percentageWarning(scaler, percent))
		return percent
	}
	path := c.pathOf(name, percent.Field, patch)
	switch last := len(path) - 1; {
	case path == nil || path.Get(c.Value) == nil: // the target is absolute already, or the caller reports it
	case scaler.Kind == "ScaledObject":
		trigger := slices.Clip(path[:last-1])
		c.set(name, trigger.To("metricType"), "AverageValue", nil)
	default:
		target := slices.Clip(path[:last])
		c.set(name, target.To("type"), "AverageValue", nil)
		c.set(name, target.To("averageValue"), v.To, nil)
		c.set(name, path, yamledit.Removed{}, nil)
	}
	return v
}

func percentageWarning(scaler trial.AutoscalerChange, percent trial.ChangedValue) string {
	text := fmt.Sprintf("%s %s gets a target of %s%%, because its manifest can hold no absolute one. ",
		scaler.Kind, scaler.Name, percent.To)
	if percent.SameLoad {
		text += "With the new Pods, it scales at the same load as today. "
	}
	return text + "It may remove old Pods if the rollout takes over five minutes: " +
		"for a slow or paused rollout, raise its minimum to today's number of Pods meanwhile"
}

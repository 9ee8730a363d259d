package owners

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/plimsoll/plimsoll/trial"
)

// ConfirmedKey is the annotation in which apply records the values of a load test. It is in clusters: never change it.
const ConfirmedKey = "plimsoll.dev/confirmed"

const confirmedFormat = 1

type confirmedRecord struct {
	Format   int            `json:"format"`
	Settings trial.Settings `json:"settings"`
}

// ConfirmedText is the new value of that annotation, after a test of s. A request or limit for which confirms
// returns false stays as an earlier test has left it, or is 0.
func ConfirmedText(annotations map[string]string, s trial.Settings, confirms func(trial.Limit, string) bool) string {
	earlier, _ := confirmedOn(Place{Annotations: annotations}) // Read refuses a damaged one
	values := trial.UnchangedValues(earlier, "")
	for _, v := range trial.UnchangedValues(s, "") {
		if confirms(v.Limit, v.Setting) {
			values = append(values, v) // the later one counts
		}
	}
	text, _ := json.Marshal(confirmedRecord{confirmedFormat, trial.Proposal{Values: values}.Settings()}) // plain data
	return string(text)
}

// confirmedOn needs no limit of size: Kubernetes allows 256 KiB of annotations.
func confirmedOn(p Place) (trial.Settings, error) {
	text, has := p.Annotations[ConfirmedKey]
	var r confirmedRecord
	if has && (json.Unmarshal([]byte(text), &r) != nil || r.Format != confirmedFormat) {
		return nil, fmt.Errorf("%s on %s is damaged, or from a later release; remove it, or upgrade", ConfirmedKey, p.Name)
	}
	return r.Settings, nil
}

// WhyConfirmed is the reason of a value that only another test lowers.
func WhyConfirmed(r trial.Resource, amount int64) string {
	return fmt.Sprintf("a load test confirmed %s, says %s", r.Text(amount), ConfirmedKey)
}

// ConfirmedRequests are the minimums of untested values. A request that the owners have lowered since has none.
func (d Decision) ConfirmedRequests(today trial.Settings) (all []trial.Minimum) {
	for _, v := range trial.UnchangedValues(d.Confirmed, "") {
		now := cmp.Or(today.Request(v.Limit), today.Limit(v.Limit))
		if v.Setting == trial.RequestSetting && v.Now > 0 && now >= v.Now {
			all = append(all, trial.Minimum{Limit: v.Limit, Amount: v.Now, Why: WhyConfirmed(v.Resource, v.Now)})
		}
	}
	return all
}

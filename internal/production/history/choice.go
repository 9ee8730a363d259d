package history

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay/meaning"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

var (
	replicasName = regexp.MustCompile(`(?i)replicas|replica.?count|^(replica|pods?|instances)$`)
	boundName    = regexp.MustCompile(`(?i)(max|min)(imum)?.?replica|unavailable`)
	queryName    = regexp.MustCompile(`[a-z]\s*\(.*\[(\d+[a-z]|\$).*\)|^\(*(sum|avg|max|min|count)( by ?| without ?)?\(`)
	errorsLabel  = regexp.MustCompile(`(status|code)\w*=~?"?[45]`)
)

func (c column) hasReplicas() bool {
	return replicasName.MatchString(c.title()) && !meaning.OfName(c.name, "").Requests
}

// listed names the first columns.
func listed(all []column) string {
	const most = 6
	return units.FirstOf(lists.Map(all, func(c column) string { return fmt.Sprintf(`"%.200s"`, c.name) }), most)
}

// doubt says why c may hold something else than the requests of all Pods.
func (t Table) doubt(c column) error {
	n := meaning.OfName(c.name+" "+c.sheet.units.cell(c.index), t.workload)
	if queryName.MatchString(c.name) && strings.Contains(c.name, "[") {
		rate, err := meaning.Reader{}.Series(c.name)
		if err != nil {
			return err
		}
		n = meaning.Name{PerPod: rate.PerPod}
	}
	switch {
	case n.PerPod:
		return errors.New("it is the mean of a Pod")
	case n.Other != "":
		return fmt.Errorf("it has the word %q", n.Other)
	case errorsLabel.MatchString(c.name):
		return errors.New("its labels select errors")
	}
	return nil
}

// choose returns the columns whose sum is the rate.
func (t Table) choose(all []column) ([]column, error) {
	if t.Column != "" {
		return t.named(all)
	}
	if all = lists.Filter(all, func(c column) bool { return !c.hasReplicas() }); len(all) == 0 {
		return nil, errors.New("no column has a request rate; give a file of replicas with --replicas-csv")
	}
	if len(all) == 1 || t.arePods(all) {
		if err := t.doubt(all[0]); err != nil {
			return nil, fmt.Errorf("the column %s may not be the request rate: %w. "+
				"Export the requests of all Pods, or confirm it with --column '*'", listed(all[:1]), err)
		}
		return all, nil
	}
	likely := lists.Filter(all, func(c column) bool {
		n := meaning.OfName(c.name, t.workload)
		return (n.Requests || n.Seconds > 0 || n.Has("value count total")) && t.doubt(column{c.title(), c.index, c.sheet}) == nil
	})
	if (len(likely) == 1 || t.arePods(likely)) && t.doubt(likely[0]) == nil {
		if name := likely[0].name; queryName.MatchString(name) || meaning.OfName(name, t.workload).Unknown == "" {
			return likely, nil
		}
	}
	return nil, whichOf(all)
}

func whichOf(all []column) error {
	return fmt.Errorf("which column has the request rate? Name one of %s with --column. If each has a part, such as one Pod's, "+
		"--column '*' takes their sum; * stands for any text", listed(all))
}

// named takes Column for a name, else for a number, else for a pattern.
func (t Table) named(all []column) ([]column, error) {
	found := lists.Filter(all, func(c column) bool {
		return strings.EqualFold(c.name, t.Column) || strings.EqualFold(c.title(), t.Column)
	})
	if len(found) == 0 {
		found = lists.Filter(all, func(c column) bool {
			return strconv.Itoa(c.index+1) == t.Column || c.sheet.name(c.index) == t.Column
		})
	}
	if len(found) == 1 || t.arePods(found) {
		return found, nil
	}
	pattern, err := regexp.Compile("(?is)^" + strings.ReplaceAll(regexp.QuoteMeta(t.Column), `\*`, ".*") + "$")
	if err != nil || !strings.Contains(t.Column, "*") {
		return nil, whichOf(all)
	}
	found = lists.Filter(all, func(c column) bool { return pattern.MatchString(c.name) && !c.hasReplicas() })
	if len(found) == 0 {
		return nil, whichOf(all)
	}
	isSum := func(c column) bool { return slices.Contains([]string{"total", "sum", "all"}, strings.ToLower(c.name)) }
	if sums := lists.Filter(found, isSum); len(sums) > 0 && len(found) > 1 {
		return nil, fmt.Errorf("the column %s seems to be the sum of the others; name it alone with --column", listed(sums))
	}
	return found, nil
}

// arePods is true if each column names another Pod of the workload, and the names differ in nothing else.
func (t Table) arePods(all []column) bool {
	pod := regexp.MustCompile(fmt.Sprintf(`pod="%[1]s-\w+"|(^|[\s"=/])%[1]s-([b-df-hj-np-tv-z\d]{5,10}-\w{5}|\d+)\b`,
		regexp.QuoteMeta(strings.ToValidUTF8(t.workload, ""))))
	address := regexp.MustCompile(`\b(instance|node)="[^"]*"`)
	pods, rests := map[string]bool{}, map[string]bool{}
	for _, c := range all {
		pods[pod.FindString(c.name)], rests[address.ReplaceAllString(pod.ReplaceAllString(c.name, ""), "")] = true, true
	}
	return len(rests) == 1 && len(pods) == len(all) && !pods[""]
}

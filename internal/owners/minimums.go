package owners

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// minimum is for every container if it names none.
type minimum struct {
	trial.Limit
	amount int64
	// inCores: the amount is CPU, and was written without a unit.
	inCores bool
}

const (
	example = `write it like "cpu=200m, memory=512Mi, proxy/cpu=20m"`
	// longestMinimums is in bytes.
	longestMinimums = 4096
	// More cores than usualCores may be millicores without their unit.
	usualCores = 4
)

// assigns is the sign between a name and its amount.
var assigns = regexp.MustCompile(`["']?[ \t]*[=:][ \t]*["']?`)

// entriesOf splits a text into entries like "cpu=200m". It takes YAML and JSON too.
func entriesOf(text string) []string {
	text = assigns.ReplaceAllString(text, "=")
	text = spacedUnit.ReplaceAllString(text, "$1$2$3")
	return strings.FieldsFunc(text, func(r rune) bool {
		return unicode.IsSpace(r) || strings.ContainsRune(`,;{}"'`, r)
	})
}

// spacedUnit is a unit that a space parts from its number.
var spacedUnit = regexp.MustCompile(`(\d) +([a-zA-Z]{1,3})($|[^\w=/-])`)

func parseMinimums(text string, containers []string) (all []minimum, err error) {
	if len(text) > longestMinimums {
		return nil, fmt.Errorf("it is longer than %d bytes; %s", longestMinimums, example)
	}
	for _, entry := range entriesOf(text) {
		m, err := parseMinimum(entry)
		switch {
		case err != nil:
			return nil, err
		case m.Container != "" && containers != nil && !slices.Contains(containers, m.Container):
			return nil, fmt.Errorf("there is no container %q; it has %s", m.Container, strings.Join(containers, ", "))
		case slices.ContainsFunc(all, func(other minimum) bool { return other.Limit == m.Limit }):
			return nil, fmt.Errorf("%q sets a request a second time; keep one of the two", entry)
		}
		all = append(all, m)
	}
	if len(all) == 0 {
		return nil, errors.New("it is empty; " + example)
	}
	return all, nil
}

func parseMinimum(entry string) (m minimum, err error) {
	name, amount, _ := strings.Cut(entry, "=")
	name = strings.ToLower(name) // as the name of a container is
	if container, resource, named := strings.Cut(name, "/"); named {
		m.Container, name = container, resource
	}
	switch m.Resource = trial.Resource(name); m.Resource {
	case trial.CPU:
		cpu, err := scenarios.ParseMilliCPU(amount)
		return minimum{m.Limit, int64(cpu), !strings.HasSuffix(amount, "m")}, err
	case trial.Memory:
		memory, err := scenarios.ParseBytes(amount)
		if memory > 0 && memory < scenarios.MiB {
			err = fmt.Errorf("%q is less than 1Mi; write it with a unit, like 512Mi", entry)
		}
		return minimum{m.Limit, int64(memory), false}, err
	}
	return m, fmt.Errorf("%q given; %s", entry, example)
}

// checkCores fails on a number such as cpu=50, which is 50 cores, unless a container has half as many today.
func (d Decision) checkCores(today trial.Settings) error {
	for _, m := range d.minimums {
		cpu := scenarios.MilliCPU(m.amount)
		isThatLarge := func(c trial.ContainerSettings) bool { return 2*cmp.Or(c.CPURequest, c.CPULimit) >= cpu }
		if m.inCores && cpu.Cores() > usualCores && !slices.ContainsFunc(today, isThatLarge) {
			return fmt.Errorf("%s: cpu=%g asks for that many cores; write it in millicores, like %[2]gm or %dm",
				d.minimumsBy, cpu.Cores(), m.amount)
		}
	}
	return nil
}

// Minimums are those of containers that have these settings today. They raise no limit.
func (d Decision) Minimums(today trial.Settings) (all []trial.Minimum) {
	for _, c := range today {
		for _, r := range []trial.Resource{trial.CPU, trial.Memory} {
			l := trial.Limit{Container: c.Container, Resource: r}
			amount := d.minimumOf(l)
			if amount == 0 {
				continue
			}
			why := fmt.Sprintf("%s asks for %s", d.minimumsBy, r.Text(amount))
			if limit := today.Limit(l); limit > 0 && amount > limit {
				amount, why = limit, why+"; cut to today's limit"
			}
			all = append(all, trial.Minimum{Limit: l, Amount: amount, Why: why})
		}
	}
	return all
}

// minimumOf prefers the entry that names the container.
func (d Decision) minimumOf(l trial.Limit) int64 {
	for _, wanted := range []trial.Limit{l, {Resource: l.Resource}} {
		if m, found := lists.Find(d.minimums, func(m minimum) bool { return m.Limit == wanted }); found {
			return m.amount
		}
	}
	return 0
}

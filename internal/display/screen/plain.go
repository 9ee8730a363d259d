package screen

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/display/watch"
)

// Plain writes a reading as a table, for pipes.
func Plain(w io.Writer, r watch.Reading) error {
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "NAMESPACE\tWORKLOAD\tCONTAINER\tCPU\tREQUEST\tLIMIT\tTHROTTLED\tMEMORY\tREQUEST\tLIMIT\tRESTARTS\tDANGER")
	for _, c := range r.Containers {
		now := c.Now()
		cells := []string{c.Namespace, c.Workload, name(c, false), cpuText(now.CPU), set(c.CPURequest.String(), c.CPURequest == 0), set(c.CPULimit.String(), c.CPULimit == 0),
			percent(now.Throttled), memoryText(now), set(units.Memory(c.MemoryRequest), c.MemoryRequest == 0), set(units.Memory(c.MemoryLimit), c.MemoryLimit == 0),
			restarts(c), c.Danger.Why}
		for i := range cells {
			cells[i] = cmp.Or(printable.Line(cells[i]), notSet)
		}
		fmt.Fprintln(t, strings.Join(cells, "\t"))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, text := range r.Unread {
		b.WriteString("not read: " + printable.Line(text) + "\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

package allow

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Dependency is something outside a test that the settings of the test lead to, or may lead to.
type Dependency struct {
	// Name accepts the dependency. It is a host name, or a name such as secret/db for what has none.
	Name string
	// Aliases are other names that accept it, such as db.shop.svc for db.
	Aliases []string
	// Where says which setting leads there, such as "DB_HOST of container app".
	Where string
}

// String returns the name of the dependency and its setting, for one line of a message.
func (d Dependency) String() string { return printable.Line(d.Name + " (" + d.Where + ")") }

// Names returns the name of each dependency.
func Names(all []Dependency) []string {
	return lists.Map(all, func(d Dependency) string { return d.Name })
}

// List is what the user has accepted for a test to share. The zero value accepts nothing.
type List struct {
	// Hosts are the accepted names. There is no wildcard, because a pipeline would then accept the hosts of future pull
	// requests too.
	Hosts []string
	// All is true with --allow shared, and Unfenced with --allow unfenced, which accepts no host.
	All, Unfenced bool
}

// NewList returns the list that the key workload.hosts and the words of --allow make together.
func NewList(hosts, words []string) List {
	l := List{Hosts: slices.Clone(hosts)}
	l.All, l.Unfenced = slices.Contains(words, Shared), slices.Contains(words, Unfenced)
	for _, word := range words {
		if name, isHost := strings.CutPrefix(word, Host); isHost {
			l.Hosts = lists.AppendNew(l.Hosts, name)
		}
	}
	return l
}

// With returns a list that accepts these dependencies too.
func (l List) With(more []Dependency) List {
	l.Hosts = lists.AppendNew(slices.Clone(l.Hosts), Names(more)...)
	return l
}

// IsEmpty reports whether the user has accepted no host.
func (l List) IsEmpty() bool { return len(l.Hosts) == 0 && !l.All }

// Accepts reports whether the list has a name of the dependency. Case and a final dot do not count, as in the DNS.
func (l List) Accepts(d Dependency) bool {
	return l.All || slices.ContainsFunc(l.Hosts, func(accepted string) bool {
		isSame := func(name string) bool { return strings.EqualFold(name, strings.TrimSuffix(accepted, ".")) }
		return isSame(d.Name) || slices.ContainsFunc(d.Aliases, isSame)
	})
}

// Missing returns those of the dependencies that the list does not accept.
func (l List) Missing(named []Dependency) []Dependency {
	return slices.DeleteFunc(slices.Clone(named), l.Accepts)
}

// HostWords returns the words of --allow that accept these names.
func HostWords(names []string) []string {
	return lists.Map(names, func(name string) string { return Host + name })
}

// Remedy returns the remedy with the flag that accepts these names. anyway is like "if the test may use them,".
func Remedy(anyway string, names []string) fault.Remedy {
	return fault.Allow(anyway, strings.Join(HostWords(names), ","))
}

// Refusal returns the error for a test that would share dependencies that nobody has accepted. who is like "a copy of
// deploy/web", and otherwise is a sentence that says how the test can do without them.
func Refusal(who string, missing []Dependency, otherwise string) error {
	err := fmt.Errorf("%s would share hosts that you have not accepted:\n  %s",
		who, strings.Join(lists.Map(missing, Dependency.String), "\n  "))
	err = fault.WithRemedy(fault.BadInput(fault.Untestable(err)), fault.Remedy{Text: "\n" + otherwise})
	return fault.WithRemedy(err, Remedy("if the test may use and migrate them,", Names(missing)))
}

// ErrNobodyToAsk is the answer if a plan needs agreement, and nobody can give it.
var ErrNobodyToAsk = fault.BadInput(errors.New("this has to be confirmed, and there is no terminal to ask: add --yes"))

// Ask asks for agreement to a plan with which a person also accepts these words of --allow. Without a terminal, the
// error names the words too, because --yes accepts none of them.
func Ask(ctx context.Context, confirm func(context.Context) error, words []string) error {
	err := confirm(ctx)
	if errors.Is(err, ErrNobodyToAsk) && len(words) > 0 {
		return fault.WithRemedy(err, fault.Allow("to accept what the plan names, also", strings.Join(words, ",")))
	}
	return err
}

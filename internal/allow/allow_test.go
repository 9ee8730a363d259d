package allow

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
)

var named = []Dependency{
	{Name: "db", Aliases: []string{"db.shop.svc"}, Where: "DB_HOST of container app"},
	{Name: "orders.prod.example.com", Where: "ORDERS of container app"},
	{Name: "secret/mail", Where: "not read"},
}

func TestAListAcceptsOnlyTheNamesThatItHas(t *testing.T) {
	for _, c := range []struct{ hosts, words, missing string }{
		{"", "", "db orders.prod.example.com secret/mail"},
		{"", "unfenced consumer migration", "db orders.prod.example.com secret/mail"},
		{"db", "host=secret/mail", "orders.prod.example.com"},
		{"DB.shop.svc.", "host=prod.example.com host=orders", "orders.prod.example.com secret/mail"},
		{"", "shared", ""},
	} {
		list := NewList(strings.Fields(c.hosts), strings.Fields(c.words))
		if got := Names(list.Missing(named)); !slices.Equal(got, strings.Fields(c.missing)) {
			t.Errorf("hosts %q and --allow %q leave %q, want %q", c.hosts, c.words, got, c.missing)
		}
	}
}

func TestTheFlagOfARefusalAcceptsAllThatItNames(t *testing.T) {
	err := Refusal("a copy of deploy/web", named, "Bring them along")
	_, flag, _ := strings.Cut(fault.Message(err), "add --allow ")
	words := strings.Split(flag, ",")
	if wrong := InCluster.Validate(words); wrong != nil || len(NewList(nil, words).Missing(named)) > 0 {
		t.Errorf("--allow %s does not accept all (%v)", flag, wrong)
	}
	if !strings.Contains(err.Error(), "db (DB_HOST of container app)") || fault.KindOf(err) != fault.Input {
		t.Errorf("got %q of kind %d; want the setting, and bad input", err, fault.KindOf(err))
	}
}

func TestWithoutATerminalTheErrorNamesTheHostsToo(t *testing.T) {
	nobody := func(context.Context) error { return ErrNobodyToAsk }
	got := fault.Message(Ask(t.Context(), nobody, []string{"host=db"}))
	if !strings.Contains(got, "add --yes") || !strings.HasSuffix(got, "add --allow host=db") {
		t.Errorf("got %q", got)
	}
}

func TestWrongWords(t *testing.T) {
	for _, c := range []struct {
		place      Place
		word, want string
	}{
		{InCluster, "migration", "--allow host=NAME"},
		{InCluster, "networks", "allowed in a cluster: host=NAME, unfenced, shared"},
		{InContainers, "consumer", "volumes, networks, privileged"},
		{InCluster, "host=", "the name of one host"},
		{InCluster, "host=*.example.com", "the name of one host"},
		{InCluster, "host=postgres://me:hunter2@db/shop", "the name of one host"},
		{InCluster, "host=postgres://db", "the name of one host"},
	} {
		err := c.place.Validate([]string{c.word})
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("--allow %s %s: got %v, want %q", c.word, c.place, err, c.want)
		}
	}
}

package sidecar

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/plimsoll/plimsoll/observer/connections"
)

func TestAPeerIsReachedOnlyOnceItHasAnswered(t *testing.T) {
	to := netip.MustParseAddrPort
	var g log
	g.addContacts(row{Closed: []netip.Addr{}, Lingering: []netip.AddrPort{to("10.0.0.4:80")},
		Connections: []connections.Connection{
			{To: to("10.0.0.1:80"), Waiting: true},
			{To: to("10.0.0.2:80"), Waiting: true, Sent: 1},
			{To: to("10.0.0.3:80")},
		}})
	g.addContacts(row{Connections: []connections.Connection{{To: to("10.0.0.3:80"), Waiting: true}}})
	got := contactsOf(&g)
	if len(got.All) != 4 || fmt.Sprint(got.Reached) != "[10.0.0.4:80 10.0.0.3:80 10.0.0.2:80]" || !got.Known {
		t.Errorf("got %+v", got)
	}
}

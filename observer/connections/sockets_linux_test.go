package connections

import (
	"io"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"
)

// dependency answers each byte with another when it is told to.
type dependency struct {
	net.Listener
	got, answer chan struct{}
}

func newDependency(t *testing.T) dependency {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	d := dependency{listener, make(chan struct{}), make(chan struct{})}
	go func() {
		c, err := listener.Accept()
		for b := make([]byte, 1); err == nil; {
			if _, err = io.ReadFull(c, b); err == nil {
				d.got <- struct{}{}
				<-d.answer
				_, err = c.Write(b)
			}
		}
	}()
	return d
}

// waitsFor looks whether the connection to address waits.
func waitsFor(t *testing.T, address net.Addr) bool {
	t.Helper()
	all, err := new(Sockets).Opened()
	if err != nil {
		t.Fatal(err)
	}
	at := slices.IndexFunc(all, func(c Connection) bool { return c.To.String() == address.String() })
	if at < 0 {
		t.Fatal("the connection is not seen")
	}
	return all[at].Waiting
}

// The kernel's clock is coarse, so a look may be wrong now and then.
func TestWaitingIsSeen(t *testing.T) {
	for name, slow := range map[string]time.Duration{"quick answers": 0, "answers after 10 ms": 10 * time.Millisecond, "answers after 100 ms": 100 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := newDependency(t)
			c, err := net.Dial("tcp", d.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			const rounds = 40
			missed, imagined := 0, 0
			b := make([]byte, 1)
			for range rounds {
				if _, err := c.Write(b); err != nil {
					t.Fatal(err)
				}
				<-d.got
				time.Sleep(slow / 2)
				if !waitsFor(t, d.Addr()) {
					missed++
				}
				time.Sleep(slow / 2)
				d.answer <- struct{}{}
				if _, err := io.ReadFull(c, b); err != nil {
					t.Fatal(err)
				}
				if waitsFor(t, d.Addr()) {
					imagined++
				}
			}
			if missed > rounds/10 || imagined > rounds/10 {
				t.Errorf("of %d times, it was missed %d times that the connection waits, and %d times that it does not", rounds, missed, imagined)
			}
		})
	}
}

func FuzzDecode(f *testing.F) {
	message := make([]byte, messageSize+4+60)
	message[0], message[1] = 2, established
	message[messageSize], message[messageSize+2] = 64, infoType
	f.Add(message)
	f.Add(message[:messageSize+2])
	f.Fuzz(func(t *testing.T, message []byte) {
		if e, ok := decode(message); ok && e.state == listen && e.Waiting {
			t.Error("a listening socket waits")
		}
	})
}

// An overloaded server is killed by its liveness probe, and the connections of its clients stay for a while.
func TestTheClientOfAServerThatHasEndedIsNoDependency(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	accepted, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	var sockets Sockets
	look := func(when string) {
		opened, err := sockets.Opened()
		peers, wrong := sockets.Lingering()
		for _, c := range opened {
			peers = append(peers, c.To)
		}
		isClient := func(peer netip.AddrPort) bool { return peer.String() == client.LocalAddr().String() }
		if err != nil || wrong != nil || slices.ContainsFunc(peers, isClient) {
			t.Errorf("%s, the peers are %v (%v, %v), and the client is %v", when, peers, err, wrong, client.LocalAddr())
		}
	}
	look("while the server listens")
	listener.Close()
	look("while it shuts down")
	accepted.Close()
	client.Close()
	look("after its end")
}

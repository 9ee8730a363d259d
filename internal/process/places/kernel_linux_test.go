package places

import (
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/pprof"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

func TestWhatAProcessHolds(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	var growth Growth
	first, _ := OfProcesses([]string{"/proc/self"})
	growth.Largest(first)
	folder := t.TempDir()
	for range 20 {
		file, err := os.Create(filepath.Join(folder, "of-a-customer"))
		if err != nil {
			t.Fatal(err)
		}
		connection, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		accepted, err := listener.Accept() // here, so that no descriptor is opened while /proc is read
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		defer connection.Close()
		defer accepted.Close()
	}
	now, limit := OfProcesses([]string{"/proc/self"})
	got := growth.Largest(now)
	peer := trial.LeakPlace{Name: "connections to " + listener.Addr().String(), Amount: 20}
	files := trial.LeakPlace{Name: "files in " + serial.ReplaceAllString(folder, "N"), Amount: 20}
	if c, d := got[trial.ConnectionLeak], got[trial.DescriptorLeak]; len(c) != 1 || c[0] != peer || len(d) != 2 ||
		d[1] != files {
		t.Errorf("got %v", got)
	}
	if now[trial.ThreadLeak].Sum() < 2 || limit < now[trial.DescriptorLeak].Sum() {
		t.Errorf("got the threads %v, and a limit of %v descriptors", now[trial.ThreadLeak], limit)
	}
}

func TestAnOpenFolderCountsForItself(t *testing.T) {
	folder := t.TempDir()
	listing, err := os.Open(folder)
	if err != nil {
		t.Fatal(err)
	}
	defer listing.Close()
	now, _ := OfProcesses([]string{"/proc/self"})
	want := trial.LeakPlace{Name: "files in " + serial.ReplaceAllString(folder, "N")}
	if got := now[trial.DescriptorLeak]; got[want] != 1 {
		t.Errorf("got %v, want one descriptor for %q", got, want.Name)
	}
}

func TestHeapOfAGoProgramThatServesItsProfile(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(pprof.Index))
	defer server.Close()
	kept := make([]byte, 32<<20)
	runtime.GC()
	runtime.GC()
	var heap GoHeap
	largest := heap.Read("/proc/self").largestBeyond(nil)
	if len(largest) == 0 || !strings.Contains(largest[0].Name, t.Name()) || largest[0].Amount < float64(len(kept)) {
		t.Errorf("got %v", largest)
	}
	runtime.KeepAlive(kept)
}

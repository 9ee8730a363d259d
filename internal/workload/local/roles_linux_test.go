package local

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// The test binary runs itself as a container, or as another Plimsoll, where role is set in its environment. So the
// tests need no other program but the demo service.
const roleVariable = "PLIMSOLL_TEST_ROLE"

// played ends what plays a role, with its exit code.
func play(role string) int {
	roles := map[string]func() int{
		"wait":     wait,
		"client":   client,
		"crash":    crash,
		"eat":      eat,
		"graceful": graceful,
		"stubborn": stubborn,
		"sick":     sick,
		"run":      runWorkload,
		"reread":   reread,
		"readonce": readOnce,
		"script":   func() int { return readFile(false) },
		"database": func() int { return readFile(true) },
	}
	return roles[role]()
}

// as is a workload of one container that plays role.
func as(role string) scenarios.File {
	file := demo()
	c := &file.Workload.Containers[0]
	c.Command = []string{os.Args[0]}
	c.Env = []scenarios.Variable{{Name: roleVariable, Value: scenarios.NewSecret(role)}}
	return file
}

// wait does nothing until it is asked to stop.
func wait() int {
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	<-terminated
	return 0
}

// client has a connection to a service that runs elsewhere, as docker run has.
func client() int {
	socket, err := net.ListenPacket("udp", net.JoinHostPort(host, "0"))
	if err != nil {
		return 1
	}
	defer socket.Close()
	return wait()
}

// crash writes more lines than are kept, one of them long, and fails.
func crash() int {
	for i := range 30 {
		fmt.Println("line", i)
	}
	fmt.Println(strings.Repeat("x", 100_000))
	fmt.Fprintln(os.Stderr, "the password is hunter22")
	return 3
}

// eat takes memory without end before it listens.
func eat() int {
	var all [][]byte
	for {
		block := make([]byte, 1<<20)
		for i := 0; i < len(block); i += os.Getpagesize() {
			block[i] = 1
		}
		all = append(all, block)
		if len(all) > 512 {
			return 0 // no limit held it
		}
	}
}

// reread reads its file again and again before it listens, which is never.
func reread() int {
	pages, err := mapFile()
	if err != nil {
		fmt.Println(err)
		return 1
	}
	for {
		touch(pages)
	}
}

// readOnce reads its file once before it listens, and takes longer for it than a starved start is given.
func readOnce() int {
	pages, err := mapFile()
	if err != nil {
		fmt.Println(err)
		return 1
	}
	const parts = 80
	for i := range parts {
		touch(pages[i*len(pages)/parts : (i+1)*len(pages)/parts])
		time.Sleep((trial.StartSpan + 3*time.Second) / parts)
	}
	return serve(func(http.ResponseWriter, *http.Request) {})
}

// readFile reads its file without mapping it, and then listens.
func readFile(keepOpen bool) int {
	f, err := os.Open(os.Getenv("FILE"))
	if err != nil {
		fmt.Println(err)
		return 1
	}
	defer f.Close()
	_, _ = io.Copy(io.Discard, f)
	if !keepOpen {
		_ = f.Close()
	}
	return serve(func(http.ResponseWriter, *http.Request) {})
}

// mapFile maps the file named in the environment.
func mapFile() ([]byte, error) {
	f, err := os.Open(os.Getenv("FILE"))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	return unix.Mmap(int(f.Fd()), 0, int(info.Size()), unix.PROT_READ, unix.MAP_SHARED)
}

// touch reads a byte of each page.
func touch(pages []byte) (sum byte) {
	for i := 0; i < len(pages); i += os.Getpagesize() {
		sum += pages[i]
	}
	return sum
}

// graceful is Ready once it would notice being asked to stop, and then leaves a file behind.
func graceful() int {
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	go serve(func(http.ResponseWriter, *http.Request) {})
	<-terminated
	if err := os.WriteFile(os.Getenv("MARK"), []byte("stopped\n"), 0o600); err != nil {
		return 1
	}
	return 0
}

// stubborn listens, so that it is Ready once it ignores SIGTERM.
func stubborn() int {
	signal.Ignore(syscall.SIGTERM)
	return serve(func(http.ResponseWriter, *http.Request) {})
}

// sick is Ready at first and fails every probe after that.
func sick() int {
	var asked atomic.Int64
	return serve(func(w http.ResponseWriter, _ *http.Request) {
		if asked.Add(1) > 1 {
			w.WriteHeader(http.StatusInternalServerError)
		}
	})
}

func serve(handle http.HandlerFunc) int {
	fmt.Println(http.ListenAndServe(net.JoinHostPort(host, os.Getenv("PORT")), handle))
	return 1
}

// runWorkload is a Plimsoll of its own: it runs the demo service with a child process, tells the cgroups it made, and
// waits to be killed.
func runWorkload() int {
	os.Unsetenv(roleVariable)
	l, err := New(demo("-child", "1MiB"), Options{})
	if err != nil {
		fmt.Println("error:", err)
		return 1
	}
	ctx := context.Background()
	if _, err = l.Apply(ctx, limits(500, 256*scenarios.MiB), true); err == nil {
		_, _, err = l.AwaitReady(ctx)
	}
	if err != nil {
		fmt.Println("error:", err)
		return 1
	}
	fmt.Println(strings.Join(l.tree.made(), " "))
	_, _ = bufio.NewReader(os.Stdin).ReadByte() // a pipe that nobody writes to
	return 0
}

package places

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/google/pprof/profile"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// A heap profile may take profileWithin, and have longestProfile bytes once it is unpacked.
	profileWithin, longestProfile = 3 * time.Second, 4 << 20
	// leastGoroutine is the memory of a goroutine with the smallest stack, in bytes.
	leastGoroutine = 2560
)

// GoHeap reads the heap profile of a Go program that serves net/http/pprof. The zero value is ready.
type GoHeap struct {
	hasLooked bool
	// address is not valid unless the program serves its profile there.
	address netip.AddrPort
}

// Read returns the live bytes of each function of the process with this folder in /proc, or nil if that process serves
// no profile. Only a program that has the package is asked, because any other might pass the request on.
func (g *GoHeap) Read(dir string) Amounts {
	if g.address.IsValid() {
		return askForHeap(g.address)
	}
	if g.hasLooked {
		return nil
	}
	addresses := lists.Map(proc.ListeningAddresses(dir), proc.OnLoopback)
	g.hasLooked = len(addresses) > 0
	if !g.hasLooked || !contains(dir+"/exe", "net/http/pprof.Index") {
		return nil
	}
	for _, address := range addresses {
		if functions := askForHeap(address); functions != nil {
			g.address = address
			return functions
		}
	}
	return nil
}

// contains reports whether the file has this text.
func contains(file, text string) bool {
	f, err := os.Open(file)
	if err != nil {
		return false
	}
	defer f.Close()
	block := make([]byte, 1<<20)
	for at := int64(0); err == nil; at += int64(len(block) - len(text)) {
		var n int
		if n, err = f.ReadAt(block, at); bytes.Contains(block[:n], []byte(text)) {
			return true
		}
	}
	return false
}

// askForHeap returns the live bytes of each function in the profile at this address, or nil if there is no profile.
func askForHeap(address netip.AddrPort) Amounts {
	client := http.Client{Timeout: profileWithin, Transport: &http.Transport{DisableKeepAlives: true}}
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	reply, err := client.Get("http://" + address.String() + "/debug/pprof/heap")
	if err != nil {
		return nil
	}
	defer reply.Body.Close()
	unpacked, err := gzip.NewReader(reply.Body)
	if err != nil {
		return nil
	}
	data, _ := io.ReadAll(io.LimitReader(unpacked, longestProfile)) // a part of a profile fails below
	heap, err := profile.ParseUncompressed(data)
	if err != nil || heap.CheckValid() != nil {
		return nil
	}
	live := slices.IndexFunc(heap.SampleType, func(t *profile.ValueType) bool { return t.Type == "inuse_space" })
	functions := Amounts{}
	for _, sample := range heap.Sample {
		if name, group := allocator(sample); name != "" && live >= 0 {
			functions.add(name, group, float64(sample.Value[live]))
		}
	}
	return functions
}

// allocator returns the innermost function of the sample that is not of the standard library, and its package. A
// function of the package main is a group of its own. It returns "" if there is no such function.
func allocator(sample *profile.Sample) (name, group string) {
	for _, location := range sample.Location {
		for _, line := range location.Line {
			function := line.Function.Name
			name = fmt.Sprintf("%s (%s:%d)", function, path.Base(line.Function.Filename), line.Line)
			if strings.HasPrefix(function, "main.") {
				return name, function
			}
			if folder, file := path.Split(line.Function.Filename); file != "" && !isStandard(function) {
				return name, folder
			}
		}
	}
	return "", ""
}

// isStandard reports whether a function is of the standard library, or of the Go project's package errgroup.
func isStandard(function string) bool {
	first, _, hasFolders := strings.Cut(function, "/")
	if !hasFolders {
		return !strings.HasPrefix(function, "main.")
	}
	return slices.Contains(standardFolders, first) || strings.HasPrefix(function, "golang.org/x/sync/")
}

// standardFolders are the folders of the standard library that have packages below them.
var standardFolders = strings.Fields("archive compress container crypto database debug encoding go hash html image " +
	"index internal io log math mime net os path regexp runtime sync testing text time unicode vendor")

// frame matches the two lines of a dump that name a goroutine's creator, or a function on its stack. The arguments are
// left out, because they are raw memory.
var frame = regexp.MustCompile(`^(?:created by ([\w./()*\[\]%-]+)(?: in goroutine \d+)?|([\w./()*\[\]%-]+)\([^()]*\))` +
	`\n\t(?:\S*/)?([\w.-]+\.go:\d+)`)

// OfGoroutines reads what a Go program prints on SIGQUIT, and returns the functions that have created the most
// goroutines, with the least memory that these goroutines take. If the creator is of the standard library, as with
// WaitGroup.Go, the outermost other function on the goroutine's stack is named.
func OfGoroutines(dump io.Reader) []trial.LeakPlace {
	creators := Amounts{}
	var previous, outermost string
	lines := bufio.NewScanner(dump)
	lines.Buffer(nil, 1<<20)
	for ; lines.Scan(); previous = lines.Text() {
		if strings.HasPrefix(previous, "goroutine ") {
			outermost = ""
		}
		found := frame.FindStringSubmatch(previous + "\n" + lines.Text())
		if found == nil {
			continue
		}
		switch creator, function, line := found[1], found[2], found[3]; {
		case function != "" && !isStandard(function):
			outermost = function + " (" + line + ")"
		case creator != "" && isStandard(creator) && outermost != "":
			creators.add("goroutines that run "+outermost, "", leastGoroutine)
		case creator != "":
			creators.add("goroutines that "+creator+" ("+line+") has started", "", leastGoroutine)
		}
	}
	return creators.largestBeyond(nil)
}

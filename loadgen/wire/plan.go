package wire

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// maxPlan is the size of a plan in bytes, before compression.
const maxPlan = 64 << 20

// plan is an encoded loadgen.Plan. It holds, readable, the secrets that scenarios.Traffic never encodes: keep its bytes
// secret.
type plan struct {
	Format      int                `json:"format_version"`
	Plimsoll    string             `json:"plimsoll_version"`
	Traffic     scenarios.Traffic  `json:"traffic"`
	Hits        []hit              `json:"hits"`
	Scenario    scenarios.Scenario `json:"scenario"`
	Addresses   []string           `json:"addresses"`
	OwnHosts    []string           `json:"own_hosts,omitempty"`
	TightestSLO time.Duration      `json:"tightest_slo_ns"`
	Closed      bool               `json:"closed"`
	Connections int                `json:"connections"`
	Streams     int                `json:"streams"`
	Once        bool               `json:"once"`
	Volley      bool               `json:"volley,omitempty"`
	Quotes      bool               `json:"quotes,omitempty"`
	Part        int                `json:"part"`
	Of          int                `json:"of"`
	Run         loadgen.RunID      `json:"run"`
	Stagger     uint64             `json:"stagger,omitempty"`
	Uncounted   bool               `json:"uncounted"`
	Env         []header           `json:"env"`
	Grace       time.Duration      `json:"grace_ns"`
	Finish      time.Duration      `json:"finish_ns,omitempty"`
	Files       []file             `json:"files"`
	Queue       loadgen.QueuePlan  `json:"queue"`
	Password    string             `json:"queue_password,omitempty"`
}

// hit holds what scenarios.Hit does not encode, in the order of Traffic.AllHits.
type hit struct {
	Headers    []header        `json:"headers"`
	Body       string          `json:"body"`
	BodyMarked bool            `json:"body_secret"`
	Data       *scenarios.Data `json:"data"`
	// SameData is true if the hit has the data of the hit before, as the steps of a visit do.
	SameData bool `json:"same_data,omitempty"`
}

type header struct {
	Name   string `json:"name"`
	Value  string `json:"value"`
	Marked bool   `json:"secret"`
}

func revealed(all []scenarios.Variable) []header {
	return lists.Map(all, func(v scenarios.Variable) header { return header{v.Name, v.Value.Reveal(), v.Marked} })
}

func hidden(all []header) []scenarios.Variable {
	return lists.Map(all, func(v header) scenarios.Variable {
		return scenarios.Variable{Name: v.Name, Value: scenarios.NewSecret(v.Value), Marked: v.Marked}
	})
}

// planFormat is above Version, because a program that does not know visits would send their steps as single hits.
const planFormat = 3

// EncodePlan returns p as bytes for the plimsoll of that version, with its secrets and the files it names readable. It
// leaves out Begin, OnStart and OnSecond. The limit is 64 MiB.
func EncodePlan(p loadgen.Plan, version string) ([]byte, error) {
	out := plan{
		Format: planFormat, Plimsoll: version, Traffic: p.Traffic, Scenario: p.Scenario, Addresses: p.Addresses,
		TightestSLO: p.TightestSLO, Closed: p.Closed, Connections: p.Connections, Streams: p.Streams, Once: p.Once, Volley: p.Volley, Grace: p.Grace, Finish: p.Finish,
		Uncounted: p.Uncounted, Env: revealed(p.Traffic.Env), Part: p.Part, Of: p.Of, Run: p.Run,
		OwnHosts: p.OwnHosts, Stagger: p.Stagger, Quotes: p.OnReply != nil,
	}
	if q := p.Traffic.Queue; q != nil {
		out.Queue, out.Password = p.Queue, q.Password.Reveal()
	}
	all := p.Traffic.AllHits()
	for i, h := range all {
		shown := hit{Headers: revealed(h.Headers), Body: h.Body.Reveal(), BodyMarked: h.BodyMarked, Data: h.Data}
		if i > 0 && h.Data != nil && h.Data == all[i-1].Data {
			shown.Data = nil
			shown.SameData = true
		}
		out.Hits = append(out.Hits, shown)
	}
	var err error
	if out.Files, err = readFiles(p.Traffic); err != nil {
		return nil, err
	}
	b, err := packed.Encode(out)
	if err != nil {
		return nil, fmt.Errorf("encode the plan of the load: %w", err)
	}
	if len(b) > maxPlan {
		return nil, fmt.Errorf("the plan of the load has %d bytes, its data rows included; at most %d can be sent", len(b), maxPlan)
	}
	var small bytes.Buffer
	w, _ := gzip.NewWriterLevel(&small, gzip.BestCompression) // the error is for an unknown level
	_, _ = w.Write(b)                                         // to memory
	_ = w.Close()
	return small.Bytes(), nil
}

// DecodePlan reads what EncodePlan wrote, and writes its files into dir. Another version is an error.
// If the plan had an OnReply, it gets one that does nothing, for the caller to replace.
func DecodePlan(b []byte, version, dir string) (loadgen.Plan, error) {
	in, err := readPlan(b)
	if err != nil {
		return loadgen.Plan{}, fmt.Errorf("decode the plan of the load: %w", err)
	}
	if in.Format != planFormat || in.Plimsoll != version {
		return loadgen.Plan{}, fmt.Errorf("the plan is of plimsoll %q (format %d), this is plimsoll %q (format %d): use the image of the same version",
			in.Plimsoll, in.Format, version, planFormat)
	}
	p := loadgen.Plan{
		Traffic: in.Traffic, Scenario: in.Scenario, Addresses: in.Addresses, TightestSLO: in.TightestSLO,
		Closed: in.Closed, Connections: in.Connections, Streams: in.Streams, Once: in.Once, Volley: in.Volley, Grace: in.Grace, Finish: in.Finish,
		Uncounted: in.Uncounted, Part: in.Part, Of: in.Of, Run: in.Run, OwnHosts: in.OwnHosts,
		Stagger: in.Stagger,
	}
	if in.Quotes {
		p.OnReply = func(loadgen.Quote) {}
	}
	p.Traffic.Env = hidden(in.Env)
	if q := p.Traffic.Queue; q != nil {
		p.Queue, q.Password = in.Queue, scenarios.NewSecret(in.Password)
	}
	all := p.Traffic.AllHits()
	for i, shown := range in.Hits {
		h := all[i]
		h.Body, h.BodyMarked, h.Data, h.Headers = scenarios.NewSecret(shown.Body), shown.BodyMarked, shown.Data, hidden(shown.Headers)
		if shown.SameData && i > 0 {
			h.Data = all[i-1].Data
		}
	}
	if err := writeFiles(in.Files, dir, &p.Traffic); err != nil {
		return loadgen.Plan{}, err
	}
	return p, nil
}

// readPlan also checks what users of the plan rely on.
func readPlan(b []byte) (plan, error) {
	r, err := gzip.NewReader(bytes.NewReader(b))
	if err != nil {
		return plan{}, err
	}
	whole, err := io.ReadAll(io.LimitReader(r, maxPlan+1))
	if err != nil {
		return plan{}, err
	}
	if len(whole) > maxPlan {
		return plan{}, fmt.Errorf("it has over %d bytes", maxPlan)
	}
	var in plan
	if err := packed.Decode(whole, &in); err != nil {
		return plan{}, err
	}
	if all := in.Traffic.AllHits(); len(in.Hits) != len(all) {
		return plan{}, fmt.Errorf("%d kinds of request and the hidden half of %d", len(all), len(in.Hits))
	}
	for i, h := range in.Hits {
		if h.Data == nil {
			continue
		}
		for n, row := range h.Data.Rows {
			if len(row) != len(h.Data.Columns) {
				return plan{}, fmt.Errorf("request %d: data row %d has %d values for %d columns", i, n, len(row), len(h.Data.Columns))
			}
		}
	}
	return in, nil
}

type file struct {
	// Root indexes folders. Path is the path below it, with slashes.
	Root  int    `json:"root"`
	Path  string `json:"path"`
	Bytes []byte `json:"bytes"`
}

// folders numbers the folders from 1. Folder 0 is for TLS.
func folders(t scenarios.Traffic) []string {
	if t.GRPC == nil {
		return nil
	}
	all := append([]string{}, t.GRPC.ImportPaths...)
	for _, f := range t.GRPC.ProtoFiles {
		all = append(all, filepath.Dir(f))
	}
	return all
}

// readFiles reads every .proto file below the import paths: only a compiler knows which of them are imported.
func readFiles(t scenarios.Traffic) ([]file, error) {
	var all []file
	for i, path := range []string{t.TLS.CAFile, t.TLS.CertFile, t.TLS.KeyFile} {
		if path == "" {
			continue
		}
		text, err := input.ReadText(path, nil, input.MaxSmallFile)
		if err != nil {
			return nil, fmt.Errorf("read a file of the traffic: %w", err)
		}
		all = append(all, file{Path: strconv.Itoa(i), Bytes: text})
	}
	for i, folder := range folders(t) {
		err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".proto") {
				return err
			}
			text, err := input.ReadText(path, nil, input.MaxSmallFile)
			if err != nil {
				return err
			}
			below, err := filepath.Rel(folder, path)
			all = append(all, file{Root: i + 1, Path: filepath.ToSlash(below), Bytes: text})
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("read the .proto files of the traffic: %w", err)
		}
	}
	return all, nil
}

// writeFiles refuses paths that lead out of their folder.
func writeFiles(files []file, dir string, t *scenarios.Traffic) error {
	root := func(i int) string { return filepath.Join(dir, strconv.Itoa(i)) }
	for _, f := range files {
		path := filepath.FromSlash(f.Path)
		if !filepath.IsLocal(path) {
			return fmt.Errorf("the plan of the load carries a file %q that lies outside its folder", f.Path)
		}
		path = filepath.Join(root(f.Root), path)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return fmt.Errorf("write a file of the traffic: %w", err)
		}
		if err := os.WriteFile(path, f.Bytes, 0o600); err != nil {
			return fmt.Errorf("write a file of the traffic: %w", err)
		}
	}
	for i, path := range []*string{&t.TLS.CAFile, &t.TLS.CertFile, &t.TLS.KeyFile} {
		if *path != "" {
			*path = filepath.Join(root(0), strconv.Itoa(i))
		}
	}
	if t.GRPC == nil {
		return nil
	}
	moved := *t.GRPC
	moved.ImportPaths, moved.ProtoFiles = nil, nil
	for i := range t.GRPC.ImportPaths {
		moved.ImportPaths = append(moved.ImportPaths, root(i+1))
	}
	for i, path := range t.GRPC.ProtoFiles {
		moved.ProtoFiles = append(moved.ProtoFiles, protoPath(path, i, *t.GRPC, root))
	}
	t.GRPC = &moved
	return nil
}

// protoPath keeps a .proto file below its import path, so that others can import it.
func protoPath(path string, i int, g scenarios.GRPC, root func(int) string) string {
	for r, folder := range g.ImportPaths {
		if below, err := filepath.Rel(folder, path); err == nil && filepath.IsLocal(below) {
			return filepath.Join(root(r+1), below)
		}
	}
	return filepath.Join(root(len(g.ImportPaths)+i+1), filepath.Base(path))
}

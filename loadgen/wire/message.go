// Package wire encodes a plan for a load generator on another machine, and what comes back, in MessagePack.
//
// The generator answers with messages: one Hello, the instant it Began, a Second for each second of load, the result in Parts, and one End
// with a checksum; or Failed. Ticks in between only give the time.
package wire

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/loadgen"
)

// Version of the format. Both sides must have the same one.
const Version = 2

// Message is one message of a generator. Exactly one of the pointers is set.
type Message struct {
	// At is the generator's wall clock.
	At     time.Time       `json:"at"`
	Hello  *Hello          `json:"hello,omitempty"`
	Ready  *time.Time      `json:"ready,omitempty"` // a part of a load asks when to begin
	Began  *time.Time      `json:"began,omitempty"`
	Ending *time.Time      `json:"ending,omitempty"` // the load was told to end early
	Second *loadgen.Second `json:"second,omitempty"`
	Quote  *loadgen.Quote  `json:"quote,omitempty"` // only if the plan has OnReply
	Part   *Part           `json:"part,omitempty"`
	End    *End            `json:"end,omitempty"`
	Failed *Failed         `json:"failed,omitempty"`
	Tick   *Tick           `json:"tick,omitempty"`
}

// Hello comes first in each load.
type Hello struct {
	// Format is Version; Plimsoll is the version of the program.
	Format   int    `json:"format_version"`
	Plimsoll string `json:"plimsoll_version"`
	// Load counts the loads of this generator, from 1.
	Load int `json:"load"`
}

// Part is a piece of the encoded result, in order.
type Part struct {
	Bytes []byte `json:"bytes"`
}

// End closes a result. Sum is the SHA-256 over all parts.
type End struct {
	Parts int      `json:"parts"`
	Sum   [32]byte `json:"sha256"`
}

// Failed says why there will be no result.
type Failed struct {
	// Text is the error in one line.
	Text string `json:"text"`
}

// Tick only gives the time.
type Tick struct {
	// Every is the time until the next one.
	Every time.Duration `json:"every_ns"`
}

// Encode returns m as bytes.
func (m Message) Encode() ([]byte, error) {
	b, err := packed.Encode(m)
	if err != nil {
		return nil, fmt.Errorf("encode a message of the load generator: %w", err)
	}
	return b, nil
}

// DecodeMessage reads what Encode wrote.
func DecodeMessage(b []byte) (Message, error) {
	var m Message
	if err := packed.Decode(b, &m); err != nil {
		return Message{}, fmt.Errorf("decode a message of the load generator: %w", err)
	}
	set := 0
	for _, is := range []bool{
		m.Hello != nil, m.Ready != nil, m.Began != nil, m.Ending != nil, m.Second != nil, m.Quote != nil,
		m.Part != nil, m.End != nil, m.Failed != nil, m.Tick != nil,
	} {
		if is {
			set++
		}
	}
	if set != 1 {
		return Message{}, fmt.Errorf("a message of the load generator says %d things where it should say one", set)
	}
	return m, nil
}

// partSize in bytes: container runtimes cut log lines much longer than 16 KiB.
const partSize = 6 << 10

// Split encodes a result as parts and an end. The caller fills in At.
func Split(r loadgen.Result) ([]Message, error) {
	whole, err := packed.Encode(r)
	if err != nil {
		return nil, fmt.Errorf("encode the result of the load: %w", err)
	}
	var all []Message
	end := End{Sum: sha256.Sum256(whole)}
	for part := range slices.Chunk(whole, partSize) {
		all = append(all, Message{Part: &Part{part}})
		end.Parts++
	}
	return append(all, Message{End: &end}), nil
}

// Join decodes what Split encoded.
func Join(parts []Part, end End) (loadgen.Result, error) {
	if len(parts) != end.Parts {
		return loadgen.Result{}, fmt.Errorf("the result of the load came in %d of %d parts", len(parts), end.Parts)
	}
	var whole bytes.Buffer
	for _, p := range parts {
		whole.Write(p.Bytes)
	}
	if sha256.Sum256(whole.Bytes()) != end.Sum {
		return loadgen.Result{}, errors.New("the result of the load does not match its checksum")
	}
	var r loadgen.Result
	if err := packed.Decode(whole.Bytes(), &r); err != nil {
		return loadgen.Result{}, fmt.Errorf("decode the result of the load: %w", err)
	}
	return r, nil
}

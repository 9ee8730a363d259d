package loadgen

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/net/http/httpguts"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// http2Request is a kind of hit, ready for HTTP/2.
type http2Request struct {
	*hitKind
	method *grpcMethod // nil unless it is a call of gRPC
	// fields have names in lower case. They leave out the length of a body that varies.
	fields []headerTemplate
	// fixedBody is nil if the body varies, fixedFields false if any field does.
	fixedBody   []byte
	fixedFields bool
	// text is searched in the bytes of the reply's body, of which so many are kept.
	text string
	kept int
	// passed is the latest message of gRPC that had what the file expects.
	passed []byte
}

func newHTTP2Request(kind *hitKind, scheme string, method *grpcMethod) http2Request {
	r := http2Request{hitKind: kind, method: method, text: kind.search.text, kept: keptBody}
	add := func(name, value string) { r.fields = append(r.fields, headerTemplate{name, template{{text: value}}}) }
	host, err := httpguts.PunycodeHostPort(kind.host)
	if err != nil {
		host = kind.host
	}
	add(":authority", host)
	add(":scheme", scheme)
	leftOut := []string{"connection", "proxy-connection", "upgrade", "keep-alive"} // RFC 9113 8.2.2
	if method != nil {
		add(":method", "POST")
		add(":path", "/"+kind.method)
		add("content-type", grpcContentType)
		add("te", "trailers")
		leftOut = append(leftOut, "content-type", "te", "accept-encoding")
		if r.fixedBody, r.text = method.frame, ""; len(method.contains) > 0 {
			r.kept = math.MaxInt
		}
	} else {
		add(":method", kind.method)
		r.fields = append(r.fields, headerTemplate{":path", kind.path})
		if !kind.hasHeader("Accept-Encoding") {
			add("accept-encoding", acceptEncoding)
		}
		if kind.body.fixed() {
			r.fixedBody = kind.body.append([]byte{}, values{})
		}
	}
	if !kind.hasHeader("User-Agent") {
		add("user-agent", userAgent)
	}
	for _, h := range kind.headers {
		name := strings.ToLower(h.name)
		if !slices.Contains(leftOut, name) && (name != "user-agent" || len(h.value) > 0) {
			r.fields = append(r.fields, headerTemplate{name, h.value})
		}
	}
	if r.fixedBody != nil && (kind.hasLength || method != nil) {
		add("content-length", strconv.Itoa(len(r.fixedBody)))
	}
	r.fixedFields = r.fixedBody != nil && !kind.ofUsers && !slices.ContainsFunc(r.fields, func(h headerTemplate) bool { return !h.value.fixed() })
	return r
}

func (s *stream) renderBody() (err error) {
	if s.body = s.request.fixedBody; s.body != nil {
		return nil
	}
	s.rendered = s.request.body.append(s.rendered[:0], s.values)
	if s.body = s.rendered; s.request.method != nil {
		s.body, err = s.request.method.encode(s.rendered)
	}
	return err
}

// requestEncoder writes the header blocks of one connection.
type requestEncoder struct {
	encoder      *hpack.Encoder
	block, value appender
	// prepared blocks by kind; empty: not known. They refer to the table, so they are good until it changes.
	prepared [][]byte
}

func newRequestEncoder(kinds int) *requestEncoder {
	e := &requestEncoder{prepared: make([][]byte, kinds)}
	e.encoder = hpack.NewEncoder(&e.block)
	return e
}

func (e *requestEncoder) resize(table uint32) {
	e.encoder.SetMaxDynamicTableSize(table)
	clear(e.prepared)
}

// encode returns a block that is good until the next call.
func (e *requestEncoder) encode(s *stream) []byte {
	if block := e.prepared[s.hit.kind]; len(block) > 0 {
		return block
	}
	e.block = e.block[:0]
	for _, f := range s.request.fields {
		if len(f.value) == 1 && f.value[0].kind == literal {
			_ = e.encoder.WriteField(hpack.HeaderField{Name: f.name, Value: f.value[0].text}) // to memory
		} else {
			e.writeOnce(f.name, f.value.append(e.value[:0], s.values))
		}
	}
	if s.values.cookie != "" {
		e.writeOnce("cookie", append(e.value[:0], s.values.cookie...))
	}
	if s.request.fixedBody == nil {
		e.writeOnce("content-length", strconv.AppendInt(e.value[:0], int64(len(s.body)), 10))
	}
	if use := tableUseOf(e.block); use.adds > 0 || use.resizes {
		clear(e.prepared)
	} else if s.request.fixedFields {
		e.prepared[s.hit.kind] = slices.Clone(e.block)
	}
	return e.block
}

// writeOnce keeps a value that varies out of the table, where it would push out those that don't. So the encoder does
// not keep the string either, and it need not be a copy.
func (e *requestEncoder) writeOnce(name string, value []byte) {
	e.value = value
	_ = e.encoder.WriteField(hpack.HeaderField{Name: name, Value: unsafe.String(unsafe.SliceData(value), len(value)), Sensitive: true})
}

// tableUse is what a header block does with the dynamic table of HPACK.
type tableUse struct {
	adds           int
	reads, resizes bool
}

const (
	staticEntries = 61
	tableSize     = 4096
	// tableEntries is the most that the table holds: each takes at least 32 bytes.
	tableEntries = tableSize / 32
)

// tableUseOf skims block (RFC 7541 6). What it returns for a damaged one means nothing: the decoder refuses that.
func tableUseOf(block []byte) (use tableUse) {
	number := func(bits int) uint64 {
		if len(block) == 0 {
			return 0
		}
		most := uint64(1)<<bits - 1
		n := uint64(block[0]) & most
		if block = block[1:]; n == most {
			more, size := binary.Uvarint(block)
			n, block = n+more, block[max(size, 0):]
		}
		return n
	}
	for len(block) > 0 {
		var index uint64
		texts := 1
		switch first := block[0]; {
		case first >= 0x80:
			index, texts = number(7), 0
		case first >= 0x40:
			index = number(6)
			use.adds++
		case first >= 0x20:
			number(5)
			use.resizes = true
			continue
		default:
			index = number(4)
		}
		if use.reads = use.reads || index > staticEntries; index == 0 {
			texts++ // the name
		}
		for range texts {
			length := number(7)
			block = block[min(length, uint64(len(block))):]
		}
	}
	return use
}

// replyHead is what matters of a header block.
type replyHead struct {
	status int   // 0: none
	length int64 // −1: none
	coding coding
	// Of a field that comes twice, the first counts.
	location, grpcStatus, grpcMessage string
	// cookies holds the values of set-cookie, one a line: as many as fit into a head of HTTP/1.1.
	cookies string
	// headers has a line for each field if keepsHeaders is true.
	headers      []byte
	keepsHeaders bool
	// malformed is why the reply is not valid (RFC 9113 8.1.1).
	malformed error
	size      uint32
	// regular is true after the first field that is no pseudo-header.
	regular bool
}

// longestHeaderList limits a header block, and what it unpacks to, in bytes.
const longestHeaderList = 1 << 20

var errLongHead = fmt.Errorf("the head of the reply is over %d MiB", longestHeaderList>>20)

func (h *replyHead) add(f hpack.HeaderField) {
	switch h.size += f.Size(); {
	case h.malformed != nil:
	case h.size > longestHeaderList:
		h.malformed = errLongHead
	case f.Name == ":status" && !h.regular && h.status == 0:
		if h.status, _ = strconv.Atoi(f.Value); h.status < 100 || h.status > 999 {
			h.malformed = fmt.Errorf("no status: %.40q", f.Value)
		}
	case !httpguts.ValidHeaderFieldName(f.Name) || strings.ToLower(f.Name) != f.Name || !httpguts.ValidHeaderFieldValue(f.Value):
		h.malformed = fmt.Errorf("not a header field: %.40q", f.Name)
	case f.Name == "content-length":
		if n, err := strconv.ParseUint(f.Value, 10, 63); err == nil && h.length < 0 {
			h.length = int64(n)
		}
	case f.Name == "content-encoding":
		h.coding = cmp.Or(h.coding, codingOf([]byte(f.Value)))
	case f.Name == "location":
		h.location = cmp.Or(h.location, f.Value)
	case f.Name == "set-cookie" && len(h.cookies)+len(f.Value) < maxHead:
		if h.cookies != "" {
			h.cookies += "\n"
		}
		h.cookies += f.Value
	case f.Name == "grpc-status":
		h.grpcStatus = cmp.Or(h.grpcStatus, f.Value)
	case f.Name == "grpc-message":
		h.grpcMessage = cmp.Or(h.grpcMessage, f.Value)
	}
	if h.keepsHeaders && h.malformed == nil {
		h.headers = fmt.Appendf(h.headers, "%s: %s\n", f.Name, f.Value)
	}
	h.regular = h.regular || !f.IsPseudo()
}

// headDecoder reads the header blocks of one connection. hpack.Decoder allocates for each text that is written out, and
// most blocks are the same as one shortly before. So it gets only the new ones.
type headDecoder struct {
	// table has the connection's dynamic table. alone reads blocks that do not refer to it.
	table, alone *hpack.Decoder
	head         replyHead
	known        [8]knownBlock
	nextKnown    int
	// changes counts the blocks that changed the table.
	changes int
	// backlog holds blocks that add to the table, and that table gets only if a later one refers to it: nginx adds every field, and
	// never refers to any. Those after the byte recent have added so many entries. When they fill the table, those before them don't matter.
	backlog       []byte
	recent, added int
}

type knownBlock struct {
	block   []byte
	use     tableUse
	changes int // when it was read
	head    replyHead
}

// Limits of the memory of a headDecoder, in bytes.
const (
	longestKnown   = 2 << 10
	longestBacklog = 32 << 10
)

func newHeadDecoder() *headDecoder {
	d := &headDecoder{}
	d.table, d.alone = hpack.NewDecoder(tableSize, d.head.add), hpack.NewDecoder(0, d.head.add)
	return d
}

// decode returns a head that is good until the next call.
func (d *headDecoder) decode(block []byte) (*replyHead, error) {
	for i := range d.known {
		if k := &d.known[i]; len(block) > 0 && bytes.Equal(k.block, block) && (!k.use.reads || k.changes == d.changes) {
			d.postpone(block, k.use.adds)
			return &k.head, nil
		}
	}
	use, changes, decoder := tableUseOf(block), d.changes, d.alone
	if use.reads = use.reads || use.resizes; use.reads {
		d.catchUp()
		decoder = d.table
	}
	d.head = replyHead{length: -1, keepsHeaders: d.head.keepsHeaders}
	if _, err := decoder.Write(block); errors.Join(err, decoder.Close()) != nil {
		return nil, http2.ConnectionError(http2.ErrCodeCompression)
	}
	if !use.reads {
		d.postpone(block, use.adds)
	} else if use.adds > 0 || use.resizes {
		d.changes++
	}
	if len(block) <= longestKnown {
		k := &d.known[d.nextKnown]
		*k = knownBlock{append(k.block[:0], block...), use, changes, d.head}
		d.nextKnown = (d.nextKnown + 1) % len(d.known)
	}
	return &d.head, nil
}

func (d *headDecoder) postpone(block []byte, adds int) {
	if adds == 0 {
		return
	}
	d.changes++
	d.backlog = append(d.backlog, block...)
	if d.added += adds; d.added >= tableEntries {
		d.backlog = slices.Delete(d.backlog, 0, d.recent)
		d.recent, d.added = len(d.backlog), 0
	}
	if len(d.backlog) > longestBacklog {
		d.catchUp()
	}
}

func (d *headDecoder) catchUp() {
	d.table.SetEmitEnabled(false)
	_, _ = d.table.Write(d.backlog) // alone has read these blocks without an error
	_ = d.table.Close()
	d.table.SetEmitEnabled(true)
	d.backlog, d.recent, d.added = d.backlog[:0], 0, 0
}

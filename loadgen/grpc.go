package loadgen

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/plimsoll/plimsoll/scenarios"
)

// grpcClient does its own framing (github.com/grpc/grpc, PROTOCOL-HTTP2.md). grpc-go would hide connections, failures
// and replicas behind its balancing and backoff.
type grpcClient struct {
	*libraryClient
	methods []grpcMethod
}

type grpcMethod struct {
	protoreflect.MethodDescriptor
	schema *grpcSchema
	// frame is nil if it depends on the hit.
	frame []byte
	// contains must be part of the reply as compact JSON; empty: the reply is not decoded.
	contains []byte
}

func newGRPCClient(ctx context.Context, run *runState, t *traffic) (*grpcClient, error) {
	streams, err := newLibraryClient(run, t)
	if err != nil {
		return nil, err
	}
	methods, err := newGRPCMethods(ctx, run, t)
	if err != nil {
		return nil, err
	}
	c := &grpcClient{streams, methods}
	for i, header := range c.headers {
		if header != nil {
			c.headers[i] = grpcHeader(header)
		}
	}
	return c, nil
}

// newGRPCMethods returns one for each kind of hit, or nil if the traffic is not gRPC.
func newGRPCMethods(ctx context.Context, run *runState, t *traffic) (all []grpcMethod, err error) {
	if run.plan.Traffic.Protocol != scenarios.GRPCP {
		return nil, nil
	}
	var secure *tls.Config
	if run.secure {
		if secure, err = newTLSConfig(run.plan.Traffic, protocolName(run.plan.Traffic)); err != nil {
			return nil, err
		}
	}
	schema, err := openGRPCSchema(ctx, run, secure)
	if err != nil {
		return nil, err
	}
	defer schema.close()
	for i := range t.kinds {
		m, err := newGRPCMethod(ctx, t, i, schema)
		if err != nil {
			return nil, fmt.Errorf("request %q: %w", t.kinds[i].name, err)
		}
		all = append(all, m)
	}
	return all, nil
}

// newGRPCMethod encodes every row of data, to find a bad one before the run.
func newGRPCMethod(ctx context.Context, t *traffic, kind int, schema *grpcSchema) (grpcMethod, error) {
	k := &t.kinds[kind]
	method, err := schema.method(ctx, k.method)
	if err != nil {
		return grpcMethod{}, schema.refusal(codes.Unimplemented, err)
	}
	m := grpcMethod{MethodDescriptor: method, schema: schema, contains: []byte(k.search.text)}
	_ = schema.learnTypes(ctx, m.contains) // the text may only look like an Any
	for row := range max(len(k.data), 1) {
		body := k.body.append(nil, t.values(kind, row, 0))
		frame, err := m.encode(body)
		if err != nil {
			if err = schema.learnTypes(ctx, body); err == nil {
				frame, err = m.encode(body)
			}
		}
		switch {
		case err != nil && len(k.data) > 0:
			return m, schema.refusal(codes.InvalidArgument, fmt.Errorf("body with data row %d: %w", row+1, err))
		case err != nil:
			return m, schema.refusal(codes.InvalidArgument, fmt.Errorf("body: %w", err))
		case k.body.fixed():
			m.frame = frame
		}
	}
	return m, nil
}

const grpcContentType = "application/grpc+proto"

func grpcHeader(header http.Header) http.Header {
	header.Set("Content-Type", grpcContentType)
	header.Set("Te", "trailers")
	header.Del("Accept-Encoding") // messages are compressed one by one, if at all
	return header
}

// encode takes JSON. Empty text is an empty message.
func (m *grpcMethod) encode(text []byte) ([]byte, error) {
	message := dynamicpb.NewMessage(m.Input())
	if len(bytes.TrimSpace(text)) > 0 {
		if err := (protojson.UnmarshalOptions{Resolver: m.schema}).Unmarshal(text, message); err != nil {
			return nil, fmt.Errorf("not a %s in JSON%s", m.Input().FullName(), placeIn(err))
		}
	}
	frame, err := proto.MarshalOptions{}.MarshalAppend(make([]byte, 5), message)
	if err != nil {
		return nil, fmt.Errorf("encoding a %s: %w", m.Input().FullName(), err)
	}
	binary.BigEndian.PutUint32(frame[1:], uint32(len(frame)-5))
	return frame, nil
}

// placeIn leaves out the rest of a protojson error, which may quote a secret body.
func placeIn(err error) string {
	if place := regexp.MustCompile(`\(line \d+:\d+\)`).FindString(err.Error()); place != "" {
		return " " + place
	}
	return ""
}

func (c *grpcClient) call(ctx context.Context, w *worker, hit *hitState) (outcomeIndex, error) {
	request, err := c.request(hit)
	if err != nil {
		return 0, err
	}
	w.rendered = w.rendered[:0]
	reply, err := c.exchange(ctx, w, c.pools[hit.replica], request, hit, func(_ coding, piece []byte) { w.rendered = append(w.rendered, piece...) })
	if err != nil {
		return 0, causeOr(ctx, err)
	}
	field := func(name string) string { return cmp.Or(reply.Trailer.Get(name), reply.Header.Get(name)) }
	return c.judgeCall(c.traffic, hit, &c.methods[hit.kind], grpcReply{reply.StatusCode, field("Grpc-Status"), field("Grpc-Message"), w.rendered, int64(len(w.rendered))})
}

// grpcReply has status and message from the trailers. Without a body they are in the header.
type grpcReply struct {
	httpStatus      int
	status, message string
	// body may be only the beginning of size bytes, unless it has to be searched.
	body []byte
	size int64
}

func (run *runState) judgeCall(t *traffic, hit *hitState, method *grpcMethod, reply grpcReply) (outcomeIndex, error) {
	status, err := reply.code()
	found := true
	if err == nil && status == int(codes.OK) {
		found, err = method.check(reply.body, reply.size)
	}
	if err != nil {
		return 0, err
	}
	if plain, err := url.PathUnescape(reply.message); err == nil {
		reply.message = plain
	}
	r := received{status: status, found: found, body: replyBody{bytes: []byte(reply.message)}}
	return run.judgeReply(t, hit, &r), nil
}

func (c *grpcClient) request(hit *hitState) (*http.Request, error) {
	kind, method := &c.traffic.kinds[hit.kind], &c.methods[hit.kind]
	v := c.traffic.values(hit.kind, hit.row, hit.number)
	header, frame := c.headers[hit.kind], method.frame
	if header == nil {
		header = grpcHeader(kind.header(v))
	}
	if frame == nil {
		var err error
		if frame, err = method.encode(kind.body.append(nil, v)); err != nil {
			return nil, err
		}
	}
	u := &url.URL{Scheme: c.scheme(), Host: kind.host, Path: "/" + kind.method}
	return withBody(&http.Request{Method: http.MethodPost, URL: u, Host: kind.host, Header: header, ContentLength: int64(len(frame))}, frame), nil
}

// code returns 0 (OK) to 16. A proxy's HTTP status is mapped as in gRPC's http-grpc-status-mapping.md.
func (r grpcReply) code() (int, error) {
	if r.status != "" {
		status, err := strconv.Atoi(r.status)
		if err != nil {
			return 0, fmt.Errorf("no status: %q", r.status)
		}
		return status, nil
	}
	code := codes.Unknown
	switch r.httpStatus {
	case http.StatusOK:
		return 0, errors.New("the reply has no grpc-status")
	case http.StatusBadRequest:
		code = codes.Internal
	case http.StatusUnauthorized:
		code = codes.Unauthenticated
	case http.StatusForbidden:
		code = codes.PermissionDenied
	case http.StatusNotFound:
		code = codes.Unimplemented
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		code = codes.Unavailable
	}
	return int(code), nil
}

func (m *grpcMethod) check(body []byte, size int64) (bool, error) {
	if len(body) < 5 || int64(binary.BigEndian.Uint32(body[1:])) != size-5 {
		return false, errors.New("the reply is not one gRPC message")
	}
	if body[0] != 0 {
		return false, errors.New("the reply is compressed, which was not asked for")
	}
	if len(m.contains) == 0 {
		return true, nil
	}
	message := dynamicpb.NewMessage(m.Output())
	if err := proto.Unmarshal(body[5:], message); err != nil {
		return false, fmt.Errorf("the reply is not a %s: %w", m.Output().FullName(), err)
	}
	text, err := protojson.MarshalOptions{Resolver: m.schema}.Marshal(message)
	if err != nil {
		return false, fmt.Errorf("writing the reply as JSON: %w", err)
	}
	var compact bytes.Buffer // protojson varies its spaces on purpose
	if err := json.Compact(&compact, text); err != nil {
		return false, fmt.Errorf("writing the reply as JSON: %w", err)
	}
	return bytes.Contains(compact.Bytes(), m.contains), nil
}

var _ client = (*grpcClient)(nil)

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
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/bufbuild/protocompile"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/plimsoll/plimsoll/internal/input"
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
	methods, err := findMethods(ctx, run, t.kinds, secure)
	if err != nil {
		return nil, err
	}
	for i, method := range methods {
		m, err := newGRPCMethod(t, i, method)
		if err != nil {
			return nil, fmt.Errorf("hit %q: %w", t.kinds[i].name, err)
		}
		all = append(all, m)
	}
	return all, nil
}

// newGRPCMethod encodes every row of data, to find a bad one before the run.
func newGRPCMethod(t *traffic, kind int, method protoreflect.MethodDescriptor) (grpcMethod, error) {
	k := &t.kinds[kind]
	m := grpcMethod{MethodDescriptor: method, contains: []byte(k.search.text)}
	for row := range max(len(k.data), 1) {
		frame, err := m.encode(k.body.append(nil, t.values(kind, row, 0)))
		switch {
		case err != nil && len(k.data) > 0:
			return m, fmt.Errorf("body with data row %d: %w", row+1, err)
		case err != nil:
			return m, fmt.Errorf("body: %w", err)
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
		if err := protojson.Unmarshal(text, message); err != nil {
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
	return run.judgeReply(t, hit, status, found, nil, replyBody{bytes: []byte(reply.message)}), nil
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
	text, err := protojson.Marshal(message)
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

func splitMethod(full string) (service protoreflect.FullName, method protoreflect.Name, err error) {
	before, after, ok := strings.Cut(strings.TrimPrefix(full, "/"), "/")
	service, method = protoreflect.FullName(before), protoreflect.Name(after)
	if !ok || !service.IsValid() || !method.IsValid() {
		return "", "", fmt.Errorf("%q is not package.Service/Method", full)
	}
	return service, method, nil
}

// findMethods uses server reflection if there are no .proto files.
func findMethods(ctx context.Context, run *runState, kinds []hitKind, secure *tls.Config) ([]protoreflect.MethodDescriptor, error) {
	var find func(protoreflect.FullName) (protoreflect.Descriptor, error)
	if g := run.plan.Traffic.GRPC; g != nil && len(g.ProtoFiles) > 0 {
		compiled, err := compileProtos(ctx, g)
		if err != nil {
			return nil, err
		}
		find = compiled
	} else {
		asked, err := newReflector(ctx, run.endpoints[0], secure)
		if err != nil {
			return nil, err
		}
		defer asked.close()
		find = func(name protoreflect.FullName) (protoreflect.Descriptor, error) {
			// A server that has a gRPC probe need not have reflection.
			if s := healthpb.File_grpc_health_v1_health_proto.Services().ByName("Health"); s.FullName() == name {
				return s, nil
			}
			return asked.find(name)
		}
	}
	var methods []protoreflect.MethodDescriptor
	for _, kind := range kinds {
		method, err := findMethod(kind.method, find)
		if err != nil {
			return nil, fmt.Errorf("hit %q: %w", kind.name, err)
		}
		methods = append(methods, method)
	}
	return methods, nil
}

func findMethod(full string, find func(protoreflect.FullName) (protoreflect.Descriptor, error)) (protoreflect.MethodDescriptor, error) {
	serviceName, name, err := splitMethod(full)
	if err != nil {
		return nil, err
	}
	found, err := find(serviceName)
	if err != nil {
		return nil, fmt.Errorf("looking up %s: %w", serviceName, err)
	}
	service, ok := found.(protoreflect.ServiceDescriptor)
	if !ok {
		return nil, fmt.Errorf("%s is not a service", serviceName)
	}
	method := service.Methods().ByName(name)
	switch {
	case method == nil:
		return nil, fmt.Errorf("%s has no method %s", serviceName, name)
	case method.IsStreamingClient() || method.IsStreamingServer():
		return nil, fmt.Errorf("%s streams; only unary methods can be called", full)
	}
	return method, nil
}

func compileProtos(ctx context.Context, g *scenarios.GRPC) (func(protoreflect.FullName) (protoreflect.Descriptor, error), error) {
	roots := append([]string{}, g.ImportPaths...)
	var names []string
	for _, file := range g.ProtoFiles {
		root, name := importName(file, g.ImportPaths)
		if root != "" {
			roots = append(roots, root)
		}
		names = append(names, name)
	}
	open := func(path string) (io.ReadCloser, error) { return input.Open(path, nil, input.MaxSmallFile) }
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(&protocompile.SourceResolver{ImportPaths: roots, Accessor: open})}
	files, err := compiler.Compile(ctx, names...)
	if err != nil {
		return nil, fmt.Errorf("reading the .proto files: %w", err)
	}
	return files.AsResolver().FindDescriptorByName, nil
}

// importName returns the path of file below one of roots, or else its own folder as a new root.
func importName(file string, roots []string) (root, name string) {
	for _, r := range roots {
		if below, err := filepath.Rel(r, file); err == nil && !strings.HasPrefix(below, "..") {
			return "", filepath.ToSlash(below)
		}
	}
	return filepath.Dir(file), filepath.Base(file)
}

const reflectionTimeout = 10 * time.Second

type reflector struct {
	conn   *grpc.ClientConn
	stream reflection.ServerReflection_ServerReflectionInfoClient
	cancel context.CancelFunc
	files  map[string]*descriptorpb.FileDescriptorProto
}

func newReflector(ctx context.Context, e *endpoint, secure *tls.Config) (*reflector, error) {
	address, err := e.address()
	if err != nil {
		return nil, fmt.Errorf("server reflection: %w", err)
	}
	security := insecure.NewCredentials()
	if secure != nil {
		security = credentials.NewTLS(secure.Clone())
	}
	conn, err := grpc.NewClient("passthrough:///"+address.String(), grpc.WithTransportCredentials(security), grpc.WithNoProxy())
	if err != nil {
		return nil, fmt.Errorf("server reflection: %w", err)
	}
	r := &reflector{conn: conn, files: map[string]*descriptorpb.FileDescriptorProto{}}
	ctx, r.cancel = context.WithTimeout(ctx, reflectionTimeout)
	if r.stream, err = reflection.NewServerReflectionClient(conn).ServerReflectionInfo(ctx); err != nil {
		r.close()
		return nil, fmt.Errorf("server reflection: %w", err)
	}
	return r, nil
}

func (r *reflector) close() {
	r.cancel()
	_ = r.conn.Close()
}

// find also gets all imports of the file that defines name.
func (r *reflector) find(name protoreflect.FullName) (protoreflect.Descriptor, error) {
	wanted, err := r.ask(&reflection.ServerReflectionRequest{
		MessageRequest: &reflection.ServerReflectionRequest_FileContainingSymbol{FileContainingSymbol: string(name)},
	})
	for len(wanted) > 0 && err == nil {
		missing := wanted[0]
		wanted = wanted[1:]
		if r.files[missing] != nil {
			continue
		}
		var more []string
		more, err = r.ask(&reflection.ServerReflectionRequest{
			MessageRequest: &reflection.ServerReflectionRequest_FileByFilename{FileByFilename: missing},
		})
		wanted = append(wanted, more...)
	}
	if status.Code(err) == codes.Unimplemented {
		return nil, errors.New("the server has no reflection; name its .proto files in traffic.grpc.proto_files")
	}
	if err != nil {
		return nil, fmt.Errorf("server reflection: %w", err)
	}
	set := &descriptorpb.FileDescriptorSet{}
	for _, file := range r.files {
		set.File = append(set.File, file)
	}
	files, err := protodesc.NewFiles(set)
	if err != nil {
		return nil, fmt.Errorf("server reflection: %w", err)
	}
	return files.FindDescriptorByName(name)
}

// ask keeps the files of one answer and returns their imports.
func (r *reflector) ask(request *reflection.ServerReflectionRequest) (imports []string, err error) {
	if err := r.stream.Send(request); err != nil {
		_, err = r.stream.Recv() // has the cause
		return nil, err
	}
	answer, err := r.stream.Recv()
	if err != nil {
		return nil, err
	}
	if e := answer.GetErrorResponse(); e != nil {
		return nil, errors.New(e.GetErrorMessage())
	}
	for _, encoded := range answer.GetFileDescriptorResponse().GetFileDescriptorProto() {
		file := &descriptorpb.FileDescriptorProto{}
		if err := proto.Unmarshal(encoded, file); err != nil {
			return nil, fmt.Errorf("reading a descriptor: %w", err)
		}
		r.files[file.GetName()] = file
		imports = append(imports, file.GetDependency()...)
	}
	return imports, nil
}

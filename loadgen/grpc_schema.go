package loadgen

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/bufbuild/protocompile"
	"google.golang.org/grpc/codes"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/scenarios"
)

// grpcSchema has the services and message types of a server. It changes only before the load begins.
type grpcSchema struct {
	*dynamicpb.Types
	files *protoregistry.Files
	// server is nil if the user has named .proto files.
	server *reflector
}

func openGRPCSchema(ctx context.Context, run *runState, secure *tls.Config) (s *grpcSchema, err error) {
	s = &grpcSchema{files: &protoregistry.Files{}}
	if g := run.plan.Traffic.GRPC; g != nil && len(g.ProtoFiles) > 0 {
		err = s.compile(ctx, g)
	} else {
		s.server, err = newReflector(run.endpoints[0], secure, run.plan.OnReply)
	}
	s.Types = dynamicpb.NewTypes(s.files)
	return s, err
}

func (s *grpcSchema) close() {
	if s.server != nil {
		_ = s.server.conn.Close()
	}
}

// refusedCall is a call that does not fit what the server's reflection says. code stands for the reply that it would get.
type refusedCall struct {
	error
	code codes.Code
}

// refusal marks err if the server is its cause: a new version that has dropped a method is like one that answers 404.
func (s *grpcSchema) refusal(code codes.Code, err error) error {
	if s.server == nil || unanswered(err) {
		return err
	}
	return refusedCall{err, code}
}

// FindMessageByURL resolves the type of an Any. A well-known type needs no import.
func (s *grpcSchema) FindMessageByURL(url string) (protoreflect.MessageType, error) {
	found, err := s.Types.FindMessageByURL(url)
	if err != nil {
		found, err = protoregistry.GlobalTypes.FindMessageByURL(url)
	}
	if err != nil {
		return nil, errUndefined
	}
	return found, nil
}

var errUndefined = errors.New("it is not defined; name its .proto file in traffic.grpc.proto_files")

// find asks the server for a name that is not known yet.
func (s *grpcSchema) find(ctx context.Context, name protoreflect.FullName) (protoreflect.Descriptor, error) {
	found, err := s.files.FindDescriptorByName(name)
	if err != nil && s.server != nil {
		// A server that has a gRPC probe need not have reflection.
		if health := healthpb.File_grpc_health_v1_health_proto.Services().ByName("Health"); health.FullName() == name {
			return health, nil
		}
		files, err := s.server.filesWith(ctx, name)
		if err != nil {
			return nil, err
		}
		s.files, s.Types = files, dynamicpb.NewTypes(files)
		found, _ = files.FindDescriptorByName(name)
	}
	if found == nil {
		return nil, errUndefined
	}
	return found, nil
}

// learnTypes finds the type of each Any in a JSON text. The file of the service need not import it.
func (s *grpcSchema) learnTypes(ctx context.Context, text []byte) error {
	for _, match := range regexp.MustCompile(`"@type"\s*:\s*"[^"]*/([\w.]+)"`).FindAllStringSubmatch(string(text), -1) {
		if _, err := s.FindMessageByURL(match[1]); err == nil {
			continue
		}
		if _, err := s.find(ctx, protoreflect.FullName(match[1])); err != nil {
			return fmt.Errorf("looking up the @type %s: %w", match[1], err)
		}
	}
	return nil
}

func splitMethod(full string) (service protoreflect.FullName, method protoreflect.Name, err error) {
	before, after, ok := strings.Cut(strings.TrimPrefix(full, "/"), "/")
	service, method = protoreflect.FullName(before), protoreflect.Name(after)
	if !ok || !service.IsValid() || !method.IsValid() {
		return "", "", fmt.Errorf("%q is not package.Service/Method", full)
	}
	return service, method, nil
}

func (s *grpcSchema) method(ctx context.Context, full string) (protoreflect.MethodDescriptor, error) {
	serviceName, name, err := splitMethod(full)
	if err != nil {
		return nil, err
	}
	found, err := s.find(ctx, serviceName)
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
		return nil, fmt.Errorf("%s streams; only unary methods can be called, "+
			"so run your own load tool with traffic.command", full)
	}
	return method, nil
}

func (s *grpcSchema) compile(ctx context.Context, g *scenarios.GRPC) error {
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
	resolver := protocompile.WithStandardImports(&protocompile.SourceResolver{ImportPaths: roots, Accessor: open})
	files, err := (&protocompile.Compiler{Resolver: resolver}).Compile(ctx, names...)
	for i := 0; err == nil && i < len(files); i++ {
		err = s.add(files[i])
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; add the folder in which that name begins to traffic.grpc.import_paths", err)
	}
	if err != nil {
		return fmt.Errorf("reading the .proto files: %w", err)
	}
	return nil
}

// add also adds the imports of file.
func (s *grpcSchema) add(file protoreflect.FileDescriptor) error {
	if _, err := s.files.FindFileByPath(file.Path()); err == nil {
		return nil
	}
	for i := range file.Imports().Len() {
		if err := s.add(file.Imports().Get(i).FileDescriptor); err != nil {
			return err
		}
	}
	return s.files.RegisterFile(file)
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

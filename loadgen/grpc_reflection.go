package loadgen

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
)

// reflectionTimeout is for one name with all its imports. grpc-go limits each answer to 4 MiB.
const reflectionTimeout = 10 * time.Second

// reflector asks a server for the descriptors of its .proto files.
type reflector struct {
	conn    *grpc.ClientConn
	files   map[string]*descriptorpb.FileDescriptorProto
	onReply ReplyFunc
}

func newReflector(e *endpoint, secure *tls.Config, onReply ReplyFunc) (*reflector, error) {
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
	return &reflector{conn: conn, files: map[string]*descriptorpb.FileDescriptorProto{}, onReply: onReply}, nil
}

// filesWith returns the file that defines name, its imports, and the files of earlier calls.
func (r *reflector) filesWith(ctx context.Context, name protoreflect.FullName) (*protoregistry.Files, error) {
	ctx, cancel := context.WithTimeout(ctx, reflectionTimeout)
	defer cancel()
	wanted, err := r.ask(ctx, &reflection.ServerReflectionRequest{
		MessageRequest: &reflection.ServerReflectionRequest_FileContainingSymbol{FileContainingSymbol: string(name)},
	})
	for ; len(wanted) > 0 && err == nil; wanted = wanted[1:] {
		if r.files[wanted[0]] != nil {
			continue
		}
		var more []string
		more, err = r.ask(ctx, &reflection.ServerReflectionRequest{
			MessageRequest: &reflection.ServerReflectionRequest_FileByFilename{FileByFilename: wanted[0]},
		})
		wanted = append(wanted, more...)
	}
	const remedy = "name its .proto files in traffic.grpc.proto_files"
	switch {
	case status.Code(err) == codes.Unimplemented:
		return nil, errors.New("the server has no reflection; " + remedy)
	case unanswered(err):
		return nil, fmt.Errorf("server reflection: %w", r.withoutMessage(err))
	case err != nil:
		return nil, fmt.Errorf("server reflection: %w; if the name is right, %s", r.withoutMessage(err), remedy)
	}
	files, err := protodesc.NewFiles(&descriptorpb.FileDescriptorSet{File: slices.Collect(maps.Values(r.files))})
	if err != nil {
		return nil, fmt.Errorf("the server's reflection sends invalid descriptors (%w); %s", err, remedy)
	}
	return files, nil
}

// withoutMessage returns err without the message that a server has given to its status, and passes the message on as a
// Quote. A message about a server that was not reached stays, because the client writes that message.
func (r *reflector) withoutMessage(err error) error {
	s, isStatus := status.FromError(err)
	if !isStatus || slices.Contains([]codes.Code{codes.Unavailable, codes.DeadlineExceeded, codes.Canceled}, s.Code()) {
		return err
	}
	r.onReply.tell(Quote{"server reflection", s.Code().String(), s.Code().String() + " " + s.Message()})
	return status.Error(s.Code(), "only a terminal shows the message")
}

// unanswered is true if the server was not reached or was overloaded, which says nothing about its methods.
func unanswered(err error) bool {
	return status.Code(err) == codes.Canceled || Answer{Status: int(status.Code(err))}.Failing()
}

// ask keeps the files of one answer and returns their imports.
func (r *reflector) ask(ctx context.Context, request *reflection.ServerReflectionRequest) (imports []string, err error) {
	answer, err := r.call(ctx, "v1", request)
	if status.Code(err) == codes.Unimplemented { // Python has only the older service, whose messages are the same
		answer, err = r.call(ctx, "v1alpha", request)
	}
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

func (r *reflector) call(ctx context.Context, version string, request proto.Message) (*reflection.ServerReflectionResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	method := "/grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo"
	stream, err := r.conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
	if err != nil {
		return nil, err
	}
	_ = stream.SendMsg(request) // RecvMsg returns the cause of a failure
	answer := &reflection.ServerReflectionResponse{}
	return answer, stream.RecvMsg(answer)
}

"""Echoes each message on a free port of 127.0.0.1. It prints the port, and ends with its input."""
import subprocess
import sys
import tempfile
from concurrent import futures

import grpc
from google.protobuf import descriptor_pool

with tempfile.TemporaryDirectory() as folder:
    subprocess.check_call(["protoc", "-Iprotos", "-I.", "--python_out", folder,
                           "shop/v1/shop.proto", "shop/v1/coupon.proto", "gift.proto", "reflection.proto"])
    sys.path.append(folder)
    from gift_pb2 import Card
    from reflection_pb2 import Answer, Question
    from shop.v1.shop_pb2 import Order


def reflect(questions, _):
    """Stands in for grpcio-reflection, which Debian lacks. Like that package, it serves only v1alpha."""
    pool = descriptor_pool.Default()
    for q in questions:
        try:
            file = pool.FindFileByName(q.file) if q.file else pool.FindFileContainingSymbol(q.symbol)
            yield Answer(files={"descriptors": [file.serialized_pb]})
        except KeyError:
            yield Answer(error={"code": 5, "text": "not found"})


def echo(kind):
    return {"Echo": grpc.unary_unary_rpc_method_handler(lambda message, _: message, kind.FromString, kind.SerializeToString)}


services = {"shop.v1.Shop": echo(Order), "gift.Gifts": echo(Card)}
services["grpc.reflection.v1alpha.ServerReflection"] = {
    "ServerReflectionInfo": grpc.stream_stream_rpc_method_handler(reflect, Question.FromString, Answer.SerializeToString)}
server = grpc.server(futures.ThreadPoolExecutor(), [grpc.method_handlers_generic_handler(*s) for s in services.items()])
port = server.add_insecure_port("127.0.0.1:0")
server.start()
print(port, flush=True)
sys.stdin.read()

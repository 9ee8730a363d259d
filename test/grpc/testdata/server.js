// Echoes each message, with reflection, on a free port of 127.0.0.1. It prints the port, and ends with its input.
const grpc = require('@grpc/grpc-js');
const {loadSync} = require('@grpc/proto-loader');
const {ReflectionService} = require('@grpc/reflection');

const definitions = loadSync(['shop/v1/shop.proto', 'gift.proto'], {includeDirs: ['protos', '.']});
const server = new grpc.Server();
for (const name of ['shop.v1.Shop', 'gift.Gifts']) {
  server.addService(definitions[name], {Echo: (call, reply) => reply(null, call.request)});
}
new ReflectionService(definitions).addToServer(server);
server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (_, port) => console.log(String(port)));
process.stdin.on('end', process.exit).resume();

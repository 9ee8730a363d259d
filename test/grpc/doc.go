// Package grpc loads real gRPC servers in Python and Node.js. Its tests install the libraries.
package grpc

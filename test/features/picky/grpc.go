package main

import (
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/reflection"
)

// serveGRPC answers grpc.health.v1.Health/Check.
func serveGRPC(listener net.Listener, reflects bool) error {
	server := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	if reflects {
		reflection.Register(server)
	}
	return server.Serve(listener)
}

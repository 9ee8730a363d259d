// Command picky fails every request that a feature of Plimsoll has not shaped as the scenario file says.
package main

import (
	"flag"
	"log"
	"net"
	"os"
	"time"
)

func main() {
	mode := flag.String("mode", "http", "http, tls, grpc, grpc-reflection, worker, job or idle")
	keyPair := flag.String("key-pair", "", "tls: certificate and key of both sides, as PEM in base64")
	flag.Parse()
	switch *mode {
	case "job":
		time.Sleep(2 * time.Second)
		return
	case "idle":
		time.Sleep(24 * time.Hour)
	case "worker":
		log.Fatal(work(os.Getenv("REDIS_URL"), os.Getenv("QUEUE")))
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(os.Getenv("ADDRESS"), os.Getenv("PORT")))
	if err != nil {
		log.Fatal(err)
	}
	switch *mode {
	case "grpc", "grpc-reflection":
		log.Fatal(serveGRPC(listener, *mode == "grpc-reflection"))
	case "tls":
		log.Fatal(serveTLS(listener, *keyPair))
	}
	log.Fatal(newServer().Serve(listener))
}

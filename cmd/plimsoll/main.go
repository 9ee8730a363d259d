package main

import (
	"io"
	"log"
	"os"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
)

func main() {
	klog.SetLogger(logr.Discard()) // a lost connection is no news; its effect is in the trial
	log.SetOutput(io.Discard)      // net/http logs what a server sends beyond its reply, which may hold secrets
	stage := &stage{to: os.Stderr}
	ctx, stop := interruptible(stage)
	code := run(ctx, os.Args[1:], streams{In: os.Stdin, Out: os.Stdout, Err: os.Stderr, stage: stage}, os.LookupEnv)
	stop()
	os.Exit(code)
}

// streams: results go to Out, progress and errors to Err.
type streams struct {
	In       io.Reader
	Out, Err io.Writer
	// stage writes to Err too, also while a full screen is up; nil: there is never one.
	stage *stage
}

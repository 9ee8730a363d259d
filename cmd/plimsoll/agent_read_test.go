package main

import (
	"context"
	"strings"
	"testing"
)

func TestReadAgentUsage(t *testing.T) {
	for _, nodes := range [][]string{nil, {"n"}, {"n="}, {"=10.0.0.1"}, {"n=host"}} {
		err := readAgent{nodes: nodes, account: t.TempDir()}.run(context.Background(), nil)
		if err == nil || !strings.Contains(err.Error(), "--node") {
			t.Errorf("nodes %q: %v", nodes, err)
		}
	}
}

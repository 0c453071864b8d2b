package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv/process"
)

// program is the node's, built if need be.
func (o *options) program(ctx context.Context) (path string, clean func(), err error) {
	if o.node != "" || o.janus || o.rtpengine {
		return o.node, func() {}, nil
	}
	dir, err := os.MkdirTemp("", "conclave-load-node-")
	if err != nil {
		return "", nil, fmt.Errorf("make a directory for the node: %w", err)
	}
	path = filepath.Join(dir, "node")
	if said, err := exec.CommandContext(ctx, "go", "build", "-o", path, "./cmd/conclave").CombinedOutput(); err != nil {
		os.RemoveAll(dir)
		return "", nil, fmt.Errorf("build ./cmd/conclave: %w: %s", err, said)
	}
	return path, func() { os.RemoveAll(dir) }, nil
}

// pin keeps this process on a processor; below 0: on any.
func pin(cpu int) error {
	if cpu < 0 {
		return nil
	}
	var set unix.CPUSet
	set.Set(cpu)
	if err := process.Pin(set); err != nil {
		return fmt.Errorf("pin the callers to processor %d: %w", cpu, err)
	}
	return nil
}

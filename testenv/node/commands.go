package node

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Program returns the binary's path, building it if needed.
func Program(t testing.TB) string {
	t.Helper()
	return built(t, variant{program, Race, false})
}

// WithoutRace is like [Program], but never has the race detector, which makes allocations larger.
func WithoutRace(t testing.TB) string {
	t.Helper()
	return built(t, variant{program, false, false})
}

// Several returns the binary's path for a multi-node test. See RaceSeveral.
func Several(t testing.TB) string {
	t.Helper()
	return built(t, variant{program, RaceSeveral(), false})
}

// Faulty is like [Several] for a binary with injected bugs. CONCLAVE_FAULT selects one by its name in package fault.
func Faulty(t testing.TB) string {
	t.Helper()
	return built(t, variant{program, RaceSeveral(), true})
}

func built(t testing.TB, v variant) string {
	t.Helper()
	path, err := v.build()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// Command runs a CLI command, such as "rooms", "list", against this node, and returns its output. An error includes its message.
func (n *Node) Command(ctx context.Context, args ...string) (string, error) {
	return n.CommandWith(ctx, "", args...)
}

// CommandWith is Command with standard input.
func (n *Node) CommandWith(ctx context.Context, input string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, n.cli, args...)
	cmd.Env = append(os.Environ(), "CONCLAVE_API="+n.API(), "CONCLAVE_API_CA="+n.cert, "CONCLAVE_TOKEN="+n.options.Token)
	var out, errs bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), &out, &errs
	err := n.options.In.Start(cmd)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		return out.String(), fmt.Errorf("node %s: %w: %s", strings.Join(args, " "), err, errs.String())
	}
	return out.String(), nil
}

// Read runs a command with --output json, and decodes the output into v.
func (n *Node) Read(ctx context.Context, v any, args ...string) error {
	out, err := n.Command(ctx, append(args, "--output", "json")...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(out), v); err != nil {
		return fmt.Errorf("node %s printed %q: %w", strings.Join(args, " "), out, err)
	}
	return nil
}

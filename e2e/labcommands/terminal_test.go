package labcommands

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// user is somebody with terminals, and a directory for one lab.
type user struct {
	*testing.T
	ctx     context.Context
	program string
	dir     string
}

// newUser takes a lab down at the test's end, whatever happened.
func newUser(t *testing.T) *user {
	t.Helper()
	tools.NeedNamespaces(t)
	program := node.Several(t) // which may have to be built first
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	t.Cleanup(cancel)
	u := &user{t, ctx, program, filepath.Join(t.TempDir(), "lab")}
	t.Cleanup(func() {
		if _, err := os.Stat(u.dir); err != nil {
			return
		}
		u.printLogs()
		last, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		out, err := u.command(last, "down").CombinedOutput()
		t.Logf("the lab was left to the end of the test: %s %v", out, err)
	})
	return u
}

// printLogs prints the last lines of each log, because the logs are deleted with the lab.
func (u *user) printLogs() {
	logs, _ := filepath.Glob(filepath.Join(u.dir, "*.log")) // the pattern is good
	for _, name := range logs {
		text, err := os.ReadFile(name)
		lines := strings.SplitAfter(string(text), "\n")
		u.Logf("%s: %v\n%s", filepath.Base(name), err, strings.Join(lines[max(len(lines)-25, 0):], ""))
	}
}

// longTimeouts are settings for the lab's nodes. The lab's network is a process, too. With the defaults, sites lose each other
// when a busy machine keeps it waiting for 1.3 s, and callers stay in local conferences that no command has caused.
var longTimeouts = []string{"CONCLAVE_NODE_TIMEOUT=6s", "CONCLAVE_SITE_TIMEOUT=11s"}

func (u *user) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, u.program, append([]string{"lab"}, args...)...)
	cmd.Env = slices.Concat(os.Environ(), longTimeouts, []string{"CONCLAVE_LAB=" + u.dir})
	return cmd
}

// does runs a command that must succeed, and returns what it printed.
func (u *user) does(args ...string) string {
	u.Helper()
	out, err := u.tries(args...)
	if err != nil {
		u.Fatalf("conclave lab %s: %v", strings.Join(args, " "), err)
	}
	return out
}

// tries runs a command. The error has its message.
func (u *user) tries(args ...string) (string, error) {
	cmd := u.command(u.ctx, args...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		return out.String(), errors.Join(err, errors.New(errs.String()))
	}
	return out.String(), nil
}

// failsWith runs a command that must fail with a message.
func (u *user) failsWith(why string, args ...string) {
	u.Helper()
	if out, err := u.tries(args...); err == nil || !strings.Contains(err.Error(), why) {
		u.Errorf("conclave lab %s: %v, want %q\n%s", strings.Join(args, " "), err, why, out)
	}
}

// sees polls a command until its output matches.
func (u *user) sees(pattern string, args ...string) {
	u.Helper()
	wanted := regexp.MustCompile(pattern)
	ticker := time.NewTicker(300 * time.Millisecond)
	defer ticker.Stop()
	var shown string // by the last try that the end of the test has not cut short
	for {
		out, err := u.tries(args...)
		if err == nil && wanted.MatchString(out) {
			return
		}
		if u.ctx.Err() == nil {
			shown = fmt.Sprintln(out, err)
		}
		select {
		case <-ticker.C:
		case <-u.ctx.Done():
			u.Fatalf("conclave lab %s never showed %q, but:\n%s", strings.Join(args, " "), pattern, shown)
		}
	}
}

// terminal is a running command.
type terminal struct {
	u     *user
	name  string
	cmd   *exec.Cmd
	ended chan struct{}
	err   error // of its end

	mu    sync.Mutex
	text  bytes.Buffer
	fresh chan struct{} // closed when there is more text
}

// opens runs a command in a terminal of its own. It is killed with the test.
func (u *user) opens(args ...string) *terminal {
	u.Helper()
	t := &terminal{u: u, name: "conclave lab " + strings.Join(args, " "), cmd: u.command(u.ctx, args...),
		ended: make(chan struct{}), fresh: make(chan struct{})}
	t.cmd.Stdout, t.cmd.Stderr = t, t
	if err := t.cmd.Start(); err != nil {
		u.Fatal(err)
	}
	go func() {
		t.err = t.cmd.Wait()
		close(t.ended)
	}()
	u.Cleanup(func() {
		_ = t.cmd.Process.Kill() // it may have ended
		<-t.ended
		if all, _ := t.read(); u.Failed() {
			u.Logf("%s:\n%s", t.name, all)
		}
	})
	return t
}

// Write takes what the command prints.
func (t *terminal) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	close(t.fresh)
	t.fresh = make(chan struct{})
	return t.text.Write(b)
}

func (t *terminal) read() (string, <-chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.String(), t.fresh
}

// shows waits until the terminal shows a text.
func (t *terminal) shows(text string) {
	t.u.Helper()
	for {
		all, more := t.read()
		if strings.Contains(all, text) {
			return
		}
		select {
		case <-more:
		case <-t.ended:
			if all, _ := t.read(); !strings.Contains(all, text) {
				t.u.Fatalf("%s ended (%v) and never showed %q:\n%s", t.name, t.err, text, all)
			}
			return
		case <-t.u.ctx.Done():
			t.u.Fatalf("%s never showed %q:\n%s", t.name, text, all)
		}
	}
}

// interrupted sends Ctrl-C, expects a successful exit, and returns all output.
func (t *terminal) interrupted() string {
	t.u.Helper()
	if err := t.cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.u.Fatalf("%s: %v", t.name, err)
	}
	<-t.ended
	all, _ := t.read()
	if t.err != nil {
		t.u.Errorf("%s: %v\n%s", t.name, t.err, all)
	}
	return all
}

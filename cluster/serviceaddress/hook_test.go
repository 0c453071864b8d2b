package serviceaddress

import (
	"bytes"
	"context"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
)

var (
	plainAddress  = Address{Addr: netip.MustParseAddr("2001:db8::21")}
	mappedAddress = Address{Addr: netip.MustParseAddr("10.0.0.21"), Public: netip.MustParseAddr("203.0.113.21")}
)

// scriptedHook is a running Hook whose program is a shell script. The script writes its arguments to the file "calls" first.
type scriptedHook struct {
	*Hook
	t    *testing.T
	dir  string
	time *clockwork.FakeClock
	stop func() // and wait for Run
}

// startHook is not for parallel tests: a process that starts while a script is written makes that fail with ETXTBSY.
func startHook(t *testing.T, script string) *scriptedHook {
	h := &scriptedHook{t: t, dir: t.TempDir(), time: clockwork.NewFakeClock()}
	path := filepath.Join(h.dir, "hook")
	succeed(t, os.WriteFile(path, []byte("#!/bin/sh\ncd \"${0%/*}\"\necho \"$*\" >>calls\n"+script), 0o700))
	var err error
	h.Hook, err = NewHook(path, "eth0", h.time, hclog.NewNullLogger())
	succeed(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = h.Run(ctx) })
	h.stop = func() { cancel(); running.Wait() }
	t.Cleanup(h.stop)
	return h
}

func (h *scriptedHook) read(file string) string {
	text, _ := os.ReadFile(filepath.Join(h.dir, file))
	return strings.TrimSpace(string(text))
}

func (h *scriptedHook) awaitCalls(want ...string) {
	h.t.Helper()
	waitUntil(h.t, "the calls are "+strings.Join(want, "; "), func() bool { return h.read("calls") == strings.Join(want, "\n") })
}

func (h *scriptedHook) awaitProblem(suffix string) {
	h.t.Helper()
	waitUntil(h.t, "the problem ends with "+suffix, func() bool { return strings.HasSuffix(h.Problem(plainAddress, mappedAddress), suffix) })
}

// advance moves the clock once a timer is set.
func (h *scriptedHook) advance(d time.Duration) {
	succeed(h.t, h.time.BlockUntilContext(h.t.Context(), 1))
	h.time.Advance(d)
}

// hangingAdd makes the "add" of mappedAddress wait for a child, as a script does for a cloud's CLI.
const hangingAdd = `if [ "$1 $2" = "add 10.0.0.21" ]; then sleep 60 & echo $! >child; wait; fi`

// awaitChild waits for the child of hangingAdd, and returns a test for its end.
func (h *scriptedHook) awaitChild() (ended func() bool) {
	waitUntil(h.t, "the script has a child", func() bool { return h.read("child") != "" })
	path := "/proc/" + h.read("child") + "/stat"
	return func() bool {
		stat, err := os.ReadFile(path)
		return err != nil || bytes.Contains(stat, []byte(") Z "))
	}
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func waitUntil(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timeout waiting until %s", what)
		}
	}
}

func TestHookGetsTheDocumentedArguments(t *testing.T) {
	h := startHook(t, "")
	h.set(plainAddress, true)
	h.awaitCalls("add 2001:db8::21 eth0")
	h.set(mappedAddress, true)
	h.awaitCalls("add 2001:db8::21 eth0", "add 10.0.0.21 eth0 203.0.113.21")
	h.set(mappedAddress, false)
	h.stop()
	if calls := h.read("calls"); !strings.HasSuffix(calls, "\nremove 10.0.0.21 eth0 203.0.113.21") {
		t.Errorf("the stop has not waited for the removal:\n%s", calls)
	}
}

func TestHookRepeatsAFailedAdd(t *testing.T) {
	h := startHook(t, `[ -e repaired ] || { seq 100000; echo access denied >&2; exit 3; }`)
	h.set(plainAddress, true)
	h.awaitProblem("access denied")
	if p := h.Problem(plainAddress, mappedAddress); !strings.Contains(p, "add 2001:db8::21: exit status 3") || len(p) > 2*maxHookOutput {
		t.Errorf("the problem is %q", p)
	}
	succeed(t, os.WriteFile(filepath.Join(h.dir, "repaired"), nil, 0o600))
	h.advance(hookPause)
	waitUntil(t, "the problem is gone", func() bool { return h.Problem(plainAddress, mappedAddress) == "" })
	h.awaitCalls("add 2001:db8::21 eth0", "add 2001:db8::21 eth0")
}

func TestHookRepeatsNothingForAnAddressThatHasLeft(t *testing.T) {
	h := startHook(t, "exit 1")
	h.set(plainAddress, true)
	h.awaitProblem("exit status 1")
	h.set(plainAddress, false)
	h.stop()
	h.awaitCalls("add 2001:db8::21 eth0", "remove 2001:db8::21 eth0")
	if h.Problem(plainAddress, mappedAddress) != "" {
		t.Errorf("the problem stays: %s", h.Problem(plainAddress, mappedAddress))
	}
}

func TestHangingHookIsKilledWithItsChildren(t *testing.T) {
	h := startHook(t, hangingAdd)
	h.set(mappedAddress, true)
	ended := h.awaitChild()
	h.advance(hookTimeout)
	h.awaitProblem("timeout after 20s")
	waitUntil(t, "the child has ended", ended)
}

func TestHangingHookDelaysNoOtherChange(t *testing.T) {
	h := startHook(t, hangingAdd)
	h.set(mappedAddress, true)
	ended := h.awaitChild()
	h.set(plainAddress, true)
	h.awaitCalls("add 10.0.0.21 eth0 203.0.113.21", "add 2001:db8::21 eth0")
	h.set(mappedAddress, false)
	h.awaitCalls("add 10.0.0.21 eth0 203.0.113.21", "add 2001:db8::21 eth0", "remove 10.0.0.21 eth0 203.0.113.21")
	waitUntil(t, "the outdated add has ended", ended)
}

func TestHookMayLeaveAChildBehind(t *testing.T) {
	h := startHook(t, "while [ -e \"$0\" ]; do sleep 0.1; done &")
	succeed(t, h.run(t.Context(), "add", plainAddress))
}

func TestHookMustBeExecutable(t *testing.T) {
	path := filepath.Join(t.TempDir(), "hook")
	succeed(t, os.WriteFile(path, nil, 0o600))
	for _, path := range []string{path, path + "-missing", filepath.Dir(path)} {
		if _, err := NewHook(path, "eth0", clockwork.NewFakeClock(), hclog.NewNullLogger()); err == nil {
			t.Errorf("%s is accepted", path)
		}
	}
}

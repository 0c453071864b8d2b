package lab_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// await polls every few milliseconds until there is no error.
func await(t *testing.T, ctx context.Context, look func() error) {
	t.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		err := look()
		if err == nil {
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatal(err)
		}
	}
}

// CPU starvation, a cut between nodes and clock skew each apply in isolation, and are reversible.
func TestWhatBreaksANode(t *testing.T) {
	testenv.Long(t)
	l := start(t, lab.Spec{Sites: []lab.SiteSpec{{Name: "alpha", Nodes: 2}}, Command: dev(node.Faulty(t)), DiskSize: 256 << 20})
	ctx := soon(t)
	must(t, l.WaitReady(ctx))
	one, err := l.Node("alpha-1")
	must(t, err)
	t.Run("starved", func(t *testing.T) { starved(t, ctx, one) })
	t.Run("cut from another", func(t *testing.T) { cutFromAnother(t, ctx, l) })
	t.Run("a broken disk", func(t *testing.T) { brokenDisk(t, ctx, one) })
	t.Run("a wrong clock", func(t *testing.T) { wrongClock(t, ctx, l, one) })
}

// stands reports whether a process has been stopped by a signal.
func stands(t *testing.T, p *lab.Process) bool {
	t.Helper()
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.PID()))
	must(t, err)
	return strings.Contains(string(stat), ") T ")
}

func starved(t *testing.T, ctx context.Context, p *lab.Process) {
	if p.Starve(0) == nil || p.Starve(1) == nil {
		t.Error("a node is starved to nothing, or by nothing")
	}
	must(t, p.Starve(0.5))
	defer p.Feed()
	for _, standing := range []bool{true, false, true} {
		await(t, ctx, func() error {
			if stands(t, p) != standing {
				return fmt.Errorf("a node that has half of the time never stands=%v", standing)
			}
			return nil
		})
	}
	must(t, p.WaitReady(ctx)) // it is slow, and alive
	must(t, p.Pause())
	await(t, ctx, func() error {
		if !stands(t, p) {
			return errors.New("a paused node runs")
		}
		return nil
	})
	p.Feed()
	if !stands(t, p) {
		t.Error("a paused node runs once it is fed")
	}
	must(t, p.Resume(), p.WaitReady(ctx))
}

func cutFromAnother(t *testing.T, ctx context.Context, l *lab.Lab) {
	ask := func(from, to string) error {
		a, err := l.Node(from)
		must(t, err)
		b, err := l.Node(to)
		must(t, err)
		brief, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		conn, err := a.Client().Transport.(*http.Transport).DialContext(brief, "tcp", b.At(lab.SIPPort).String())
		if err == nil {
			err = conn.Close()
		}
		return err
	}
	must(t, ask("alpha-1", "alpha-2"), l.CutNodes(ctx, "alpha-1", "alpha-2"))
	if ask("alpha-1", "alpha-2") == nil {
		t.Error("a node reaches the one that it is cut from")
	}
	must(t, l.HealNodes(ctx, "alpha-1", "alpha-2"), ask("alpha-1", "alpha-2"), l.HealNodes(ctx, "alpha-1", "alpha-2"))
	if err := l.CutNodes(ctx, "alpha-1", "alpha-1"); err == nil {
		t.Error("a node is cut from itself")
	}
}

// brokenDisk checks that a node with a full disk takes no calls until there is space, and that it restarts after a power cut.
func brokenDisk(t *testing.T, ctx context.Context, p *lab.Process) {
	must(t, p.Disk.Fill())
	await(t, ctx, func() error {
		if _, err := p.Get(ctx, "/readyz"); err == nil {
			return errors.New("a node is ready though its disk is full")
		}
		return nil
	})
	must(t, p.Disk.Free(), p.WaitReady(ctx), p.CutPower())
	if p.Running() {
		t.Error("it runs without power")
	}
	must(t, p.Restart(ctx))
}

func wrongClock(t *testing.T, ctx context.Context, l *lab.Lab, p *lab.Process) {
	must(t, p.SetClock(3*time.Hour, 0))
	must(t, call(t, l, "alpha", p.Name, 0).HangUp(ctx))
	var recorded struct {
		Items []struct{ StartedAt time.Time }
	}
	await(t, ctx, func() error {
		text, err := p.Get(ctx, "/api/v1/calls")
		must(t, err, json.Unmarshal(text, &recorded))
		if len(recorded.Items) == 0 {
			return errors.New("no call is recorded")
		}
		return nil
	})
	if ahead := time.Until(recorded.Items[0].StartedAt).Round(time.Hour); ahead != 3*time.Hour {
		t.Errorf("a node whose clock is 3 h ahead has written down a call of in %v", ahead)
	}
	must(t, p.ResetClock(), p.ResetClock())
}

// Injecting a bug fails if the binary would ignore it.
func TestFaultsNeedTheirProgram(t *testing.T) {
	tools.NeedNamespaces(t)
	_, err := lab.Start(soon(t), lab.Spec{Sites: []lab.SiteSpec{{Name: "alpha", Nodes: 1}}, Dir: t.TempDir(), Faults: map[string]string{"": "echo-heard"}, Command: dev(node.Several(t))})
	if err == nil || !strings.Contains(err.Error(), "-tags faults") {
		t.Errorf("error %v", err)
	}
}

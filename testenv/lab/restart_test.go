package lab_test

import (
	"errors"
	"syscall"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/lab"
)

// A node that ends by itself is started again as its service manager does; one
// that a test has ended stays down until the test starts it.
func TestNodeThatEndsByItselfComesBack(t *testing.T) {
	testenv.Long(t)
	l := start(t, lab.Spec{Sites: []lab.SiteSpec{{Name: "alpha", Nodes: 1}}, RestartDelay: 50 * time.Millisecond})
	ctx := soon(t)
	must(t, l.WaitReady(ctx))
	p, err := l.Node("alpha-1")
	must(t, err)
	crash := func() {
		first := p.PID()
		must(t, syscall.Kill(first, syscall.SIGKILL))
		await(t, ctx, func() error {
			if p.PID() == first {
				return errors.New("it does not end")
			}
			return nil
		})
	}
	crash()
	must(t, p.WaitReady(ctx))

	crash()
	must(t, p.Pause(), p.Resume(), p.WaitReady(ctx)) // whether it was back by then or not

	crash()
	must(t, p.Stop(ctx))
	if err := p.WaitReady(ctx); err == nil {
		t.Error("a node that was stopped is back")
	}
	must(t, p.Restart(ctx))
	p.Kill()
	if err := p.WaitReady(ctx); err == nil {
		t.Error("a node that was killed is back")
	}
}

package serviceaddress

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	hookTimeout = 20 * time.Second
	// hookPause is the time until a failed run is repeated.
	hookPause = 2 * time.Second
	// maxHookOutput is how much of a failed run's output is reported.
	maxHookOutput = 500
)

var errHookTimeout = fmt.Errorf("timeout after %v", hookTimeout)

// Hook runs the operator's program when an address comes or goes, as "PROGRAM add|remove ADDRESS INTERFACE [PUBLIC]". It runs beside
// the renewals, because a cloud's API may take longer than a lease lasts. A failed "add" is repeated while the address is here.
//
// An address has one run at a time, and does not wait for those of others. A change kills the run that it outdates, because a late
// "add" would take the address away from its next holder.
type Hook struct {
	path, iface string
	clock       clockwork.Clock
	logger      hclog.Logger
	changed     chan struct{}

	mu       sync.Mutex
	pending  map[Address]bool // true: add
	problems map[Address]string
}

// NewHook checks that the program exists. Call Run.
func NewHook(path, iface string, clock clockwork.Clock, logger hclog.Logger) (*Hook, error) {
	path, err := exec.LookPath(path)
	if err != nil {
		return nil, fmt.Errorf("%w; name an executable file", err)
	}
	return &Hook{path: path, iface: iface, clock: clock, logger: logger, changed: make(chan struct{}, 1),
		pending: map[Address]bool{}, problems: map[Address]string{}}, nil
}

// set does not wait. h may be nil.
func (h *Hook) set(a Address, here bool) {
	if h == nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pending[a] = here
	pacing.Wake(h.changed)
}

// Problem returns why the last "add" of one of the addresses has failed, or "". h may be nil.
func (h *Hook) Problem(addresses ...Address) (problem string) {
	if h == nil {
		return ""
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, a := range addresses {
		problem = cmp.Or(problem, h.problems[a])
	}
	return problem
}

// hookJob carries out one change of an address.
type hookJob struct {
	cancel context.CancelFunc
	done   chan struct{}
}

// Run runs the program until ctx is done, and then for the last removals.
func (h *Hook) Run(ctx context.Context) error {
	jobs := map[Address]hookJob{} // the latest of each address
	for ctx.Err() == nil {
		select {
		case <-h.changed:
		case <-ctx.Done():
		}
		h.startPending(ctx, jobs)
	}
	h.startPending(ctx, jobs)
	for _, job := range jobs {
		<-job.done
	}
	return nil
}

// startPending replaces the jobs of the changed addresses. Removals outlast ctx.
func (h *Hook) startPending(ctx context.Context, jobs map[Address]hookJob) {
	h.mu.Lock()
	batch := maps.Clone(h.pending)
	clear(h.pending)
	h.mu.Unlock()
	for a, here := range batch {
		if outdated, ok := jobs[a]; ok {
			outdated.cancel()
			<-outdated.done
		}
		parent, do := ctx, h.add
		if !here {
			parent, do = context.WithoutCancel(ctx), h.remove
		}
		running, cancel := context.WithCancel(parent)
		job := hookJob{cancel, make(chan struct{})}
		jobs[a] = job
		go func() {
			defer close(job.done)
			defer cancel()
			do(running, a)
		}()
	}
}

// add runs the program until it succeeds, or ctx is done.
func (h *Hook) add(ctx context.Context, a Address) {
	defer h.setProblem(a, nil)
	for {
		err := h.run(ctx, "add", a)
		if err == nil || ctx.Err() != nil {
			return
		}
		h.setProblem(a, err)
		if !pacing.Sleep(ctx, h.clock, hookPause) {
			return
		}
	}
}

// remove is not repeated, because another node may have the address by then.
func (h *Hook) remove(ctx context.Context, a Address) { _ = h.run(ctx, "remove", a) }

func (h *Hook) setProblem(a Address, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.problems, a)
	if err != nil {
		h.problems[a] = err.Error()
	}
}

// run runs the program once, and logs a failure.
func (h *Hook) run(ctx context.Context, verb string, a Address) error {
	args := []string{verb, a.Addr.String(), h.iface}
	if a.Public.IsValid() {
		args = append(args, a.Public.String())
	}
	limited, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer h.clock.AfterFunc(hookTimeout, func() { cancel(errHookTimeout) }).Stop()
	var out tail
	cmd := exec.CommandContext(limited, h.path, args...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &out, &out, time.Second
	// A script's work is done by its children, so they are killed with it.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	err := cmd.Run()
	switch {
	case err == nil || errors.Is(err, exec.ErrWaitDelay): // it has succeeded, and left a child that has its output open
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case limited.Err() != nil:
		err = errHookTimeout
	}
	if text := bytes.TrimSpace(out); len(text) > 0 {
		err = fmt.Errorf("%w: %s", err, bytes.ToValidUTF8(text, nil))
	}
	err = fmt.Errorf("the hook failed to %s %s: %w", verb, a.Addr, err)
	h.logger.Error("service address hook failed", "error", err)
	return err
}

// tail keeps the end of a program's output, where its error usually is.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	*t = append(*t, p...)
	*t = slices.Delete(*t, 0, max(0, len(*t)-maxHookOutput))
	return len(p), nil
}

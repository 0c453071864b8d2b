package serviceaddress

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os/exec"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
)

const (
	hookTimeout = 20 * time.Second
	// hookPause is the time until a failed run is repeated.
	hookPause = 2 * time.Second
	// maxHookOutput is how much of a failed run's output is reported.
	maxHookOutput = 500
)

// Hook runs the operator's program when an address comes or goes, as "PROGRAM add|remove ADDRESS INTERFACE [PUBLIC]". It runs beside
// the renewals, because a cloud's API may take longer than a lease lasts. A failed "add" is repeated while the address is here.
type Hook struct {
	path, iface string
	clock       clockwork.Clock
	logger      hclog.Logger
	changed     chan struct{}

	mu      sync.Mutex
	pending map[Address]bool // true: add
	problem string
}

// NewHook checks that the program exists. Call Run.
func NewHook(path, iface string, clock clockwork.Clock, logger hclog.Logger) (*Hook, error) {
	path, err := exec.LookPath(path)
	if err != nil {
		return nil, fmt.Errorf("%w; name an executable file", err)
	}
	return &Hook{path: path, iface: iface, clock: clock, logger: logger, changed: make(chan struct{}, 1), pending: map[Address]bool{}}, nil
}

// set does not wait. h may be nil.
func (h *Hook) set(a Address, here bool) {
	if h == nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pending[a] = here
	select {
	case h.changed <- struct{}{}:
	default:
	}
}

// Problem returns why the last "add" has failed, or "". h may be nil.
func (h *Hook) Problem() string {
	if h == nil {
		return ""
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.problem
}

// Run runs the program until ctx is done, and then for the last removals.
func (h *Hook) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		var retry <-chan time.Time
		if !h.runPending() {
			retry = h.clock.After(hookPause)
		}
		select {
		case <-h.changed:
		case <-retry:
		case <-ctx.Done():
		}
	}
	h.runPending()
	return nil
}

// runPending runs the program for all changed addresses at once, and reports whether no run has to be repeated.
func (h *Hook) runPending() bool {
	h.mu.Lock()
	batch := maps.Clone(h.pending)
	clear(h.pending)
	h.mu.Unlock()
	var runs sync.WaitGroup
	problem := ""
	for a, here := range batch {
		runs.Go(func() {
			err := h.run(a, here)
			h.mu.Lock()
			defer h.mu.Unlock()
			if _, changed := h.pending[a]; err != nil && here && !changed {
				h.pending[a], problem = true, err.Error()
			}
		})
	}
	runs.Wait()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.problem = problem
	return problem == ""
}

func (h *Hook) run(a Address, here bool) error {
	args := []string{"remove", a.Addr.String(), h.iface}
	if here {
		args[0] = "add"
	}
	if a.Public.IsValid() {
		args = append(args, a.Public.String())
	}
	ctx, cancel := context.WithTimeout(context.Background(), hookTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, h.path, args...)
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("the hook failed to %s %s: %w: %.*s", args[0], a.Addr, err, maxHookOutput, bytes.TrimSpace(out))
		h.logger.Error("service address hook failed", "error", err)
	}
	return err
}

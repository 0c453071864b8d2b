package signaling

import (
	"context"
	"sync"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
)

// tasks owns the goroutines of an endpoint. They stop in two groups: calls first and I/O last, so that the last BYEs are answered.
type tasks struct {
	logger hclog.Logger
	stats  *counters

	calls              context.Context // ends when the endpoint stops
	stopCalls          context.CancelFunc
	callGroup, ioGroup group
}

func newTasks(logger hclog.Logger, stats *counters) *tasks {
	ts := &tasks{logger: logger, stats: stats}
	ts.calls, ts.stopCalls = context.WithCancel(context.Background())
	return ts
}

// spawn runs f in a goroutine that Run waits for. It returns false if the endpoint is stopping.
func (ts *tasks) spawn(f func()) bool { return ts.begin(&ts.callGroup, f) }

// spawnIO is spawn for a goroutine that serves a socket or a transaction. It works until the calls have ended.
func (ts *tasks) spawnIO(f func()) bool { return ts.begin(&ts.ioGroup, f) }

func (ts *tasks) begin(g *group, f func()) bool {
	if !g.add() {
		return false
	}
	go func() {
		defer g.done()
		defer ts.recovered("goroutine")
		f()
	}()
	return true
}

// recovered keeps a panic from ending the process: one message must never end all
// calls. The stack is logged, the message is not.
func (ts *tasks) recovered(where string) {
	if r := recover(); r != nil {
		ts.stats.dropped("panic")
		_ = contain.Caught("SIP "+where, ts.logger, r)
	}
}

// group is a sync.WaitGroup that can be closed to new members.
type group struct {
	mu      sync.Mutex
	closed  bool
	members sync.WaitGroup
}

// add returns false if the group is closed. Otherwise done must be called.
func (g *group) add() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.closed {
		g.members.Add(1)
	}
	return !g.closed
}

func (g *group) close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed = true
}

func (g *group) done() { g.members.Done() }
func (g *group) wait() { g.members.Wait() }

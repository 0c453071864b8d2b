package call

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

const (
	// maxPendingTraces writes may wait for the database. Beyond that, call control waits too; audio does not.
	maxPendingTraces = 4096
	// traceGather lets milestones that follow at once, such as an answer and its join, share one write.
	traceGather = 10 * time.Millisecond
	// lastMessageTime is how long a finished trace waits for late SIP messages, such as the ACK of a rejection.
	lastMessageTime = 2 * time.Second
	// maxLateCalls may wait at once. Further calls do without their late messages.
	maxLateCalls = 4096
)

// traceWriter writes the traces of a node.
type traceWriter struct {
	node   *Node
	outbox *outbox.Outbox
	noted  atomic.Int64 // the number of the last note

	mu   sync.Mutex
	late []lateCall // in the order of their ends
}

type lateCall struct {
	id       store.CallID
	seq      int64 // of the trace's last step
	messages *ladder.Log
	ended    time.Time
}

// noteNumber returns the time in µs, or more if that is taken: the database keeps only one step of a number.
func (w *traceWriter) noteNumber(now time.Time) int64 {
	for {
		last := w.noted.Load()
		if next := max(last+1, now.UnixMicro()); w.noted.CompareAndSwap(last, next) {
			return next
		}
	}
}

// finish closes the message log of a finished trace, now or after lastMessageTime.
func (w *traceWriter) finish(id store.CallID, t *trace) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t.messages.Settled() || len(w.late) >= maxLateCalls {
		t.messages.Close()
		return
	}
	w.late = append(w.late, lateCall{id, t.seq, t.messages, w.node.Clock.Now()})
}

// writeLate writes the last messages of the calls that ended before a time.
func (w *traceWriter) writeLate(before time.Time) {
	w.mu.Lock()
	n := 0
	for n < len(w.late) && w.late[n].ended.Before(before) {
		n++
	}
	due := w.late[:n:n]
	w.late = w.late[n:]
	w.mu.Unlock()
	for _, c := range due {
		c.messages.Close()
		detail := c.messages.Take(true)
		if detail == "" {
			continue
		}
		w.node.appendSteps(messageStep(c.id, c.seq+1, w.node.Clock.Now(), detail))
	}
}

// traceWrite is a call's queued write. It takes later changes along until it begins.
type traceWrite struct {
	mu    sync.Mutex
	row   *store.Call // nil once it has begun
	steps []store.CallStep
}

// extend returns false if the write has begun, or is nil.
func (w *traceWrite) extend(row store.Call, steps []store.CallStep) bool {
	if w == nil {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.row == nil {
		return false
	}
	*w.row, w.steps = row, append(w.steps, steps...)
	return true
}

func (w *traceWrite) take() (*store.Call, []store.CallStep) {
	w.mu.Lock()
	defer w.mu.Unlock()
	row, steps := w.row, w.steps
	w.row, w.steps = nil, nil
	return row, steps
}

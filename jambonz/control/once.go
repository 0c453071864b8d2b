package control

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
)

// Key is an idempotency key: a repeated request runs only once. The empty key disables that.
type Key string

// KeyOf derives a Key from the user's idempotency key, the requester and the request's content.
func KeyOf(called string, request ...any) Key {
	if called == "" {
		return ""
	}
	text, _ := json.Marshal(append(request, called)) // it was decoded from JSON
	sum := sha256.Sum256(text)
	return Key(base64.RawURLEncoding.EncodeToString(sum[:12]))
}

const (
	// KeyTime is how long a key is remembered, unless more than maxKeys arrive meanwhile.
	KeyTime = 10 * time.Minute
	maxKeys = 1 << 17
)

// Memory has the outcomes of the requests that a node has run. The zero value is empty.
type Memory struct {
	mu    sync.Mutex
	done  map[Key]*execution
	order []*execution // the oldest first
}

type execution struct {
	key     Key
	at      time.Time
	over    chan struct{} // closed when the fields below are set
	outcome Outcome
	err     error
}

// Once runs a request unless it has already succeeded. A failed one runs again when it is repeated.
func (m *Memory) Once(ctx context.Context, key Key, now time.Time, do func() (Outcome, error)) (Outcome, error) {
	if key == "" || fault.Planted(fault.CommandRepeated) {
		return do()
	}
	d, first := m.begin(key, now)
	if !first {
		select {
		case <-d.over:
			return d.outcome, d.err
		case <-ctx.Done():
			return Outcome{}, callinfo.ErrUnsure
		}
	}
	defer m.end(d)
	d.outcome, d.err = do()
	return d.outcome, d.err
}

func (m *Memory) begin(key Key, now time.Time) (d *execution, first bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for len(m.order) > 0 && (len(m.order) >= maxKeys || now.Sub(m.order[0].at) > KeyTime) {
		m.forget(m.order[0])
		m.order[0], m.order = nil, m.order[1:]
	}
	if d = m.done[key]; d != nil {
		return d, false
	}
	if m.done == nil {
		m.done = map[Key]*execution{}
	}
	d = &execution{key: key, at: now, over: make(chan struct{}), err: callinfo.ErrUnsure} // in case do panics
	m.done[key], m.order = d, append(m.order, d)
	return d, true
}

func (m *Memory) end(d *execution) {
	m.mu.Lock()
	defer m.mu.Unlock()
	close(d.over)
	if d.err != nil {
		m.forget(d)
	}
}

// forget is called with the lock held.
func (m *Memory) forget(d *execution) {
	if m.done[d.key] == d {
		delete(m.done, d.key)
	}
}

// Recall returns a request's outcome: ErrNoCall if it is unknown, and ErrUnsure while it runs.
func (m *Memory) Recall(key Key) (Outcome, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	d := m.done[key]
	if d == nil {
		return Outcome{}, callinfo.ErrNoCall
	}
	if pacing.IsClosed(d.over) {
		return d.outcome, nil
	}
	return Outcome{}, callinfo.ErrUnsure
}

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
)

// Key names a request, so that it is carried out once however often it comes. The empty key names none.
type Key string

// KeyOf makes one of what a user has called a request, and of all that makes it that request: who asks, and for what.
func KeyOf(called string, request ...any) Key {
	if called == "" {
		return ""
	}
	text, _ := json.Marshal(append(request, called)) // it has come as JSON
	sum := sha256.Sum256(text)
	return Key(base64.RawURLEncoding.EncodeToString(sum[:12]))
}

const (
	// KeyTime is how long a key is remembered, if no more than maxKeys come meanwhile.
	KeyTime = 10 * time.Minute
	maxKeys = 1 << 17
)

// Memory has what has come of the requests that a node has carried out. The zero value is empty.
type Memory struct {
	mu    sync.Mutex
	done  map[Key]*deed
	order []*deed // the oldest first
}

type deed struct {
	key     Key
	at      time.Time
	over    chan struct{} // closed when what follows is known
	outcome Outcome
	err     error
}

// Once carries a request out, unless that has been done. What has failed is tried again when it comes again.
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

func (m *Memory) begin(key Key, now time.Time) (d *deed, first bool) {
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
		m.done = map[Key]*deed{}
	}
	d = &deed{key: key, at: now, over: make(chan struct{}), err: callinfo.ErrUnsure} // should it panic
	m.done[key], m.order = d, append(m.order, d)
	return d, true
}

func (m *Memory) end(d *deed) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if close(d.over); d.err != nil {
		m.forget(d)
	}
}

// forget is called with the lock held.
func (m *Memory) forget(d *deed) {
	if m.done[d.key] == d {
		delete(m.done, d.key)
	}
}

// Recall is what has come of a request. ErrNoCall: it is not known. ErrUnsure: it is being carried out.
func (m *Memory) Recall(key Key) (Outcome, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	d := m.done[key]
	if d == nil {
		return Outcome{}, callinfo.ErrNoCall
	}
	select {
	case <-d.over:
		return d.outcome, nil
	default:
		return Outcome{}, callinfo.ErrUnsure
	}
}

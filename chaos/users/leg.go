package users

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// leg is a dialog of a phone, from before its INVITE on.
type leg struct {
	phone   *phone
	number  string             // from which it has called
	dialled bool               // or else it waits for a call
	cancel  context.CancelFunc // stops either
	audio   *crowd.Caller      // nil until it is answered

	mu       sync.Mutex
	call     *caller.Call
	failure  error
	failedAt time.Time
	nodes    []string
}

// set takes the result of dialling, or of waiting for a call.
func (l *leg) set(c *caller.Call, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.call, l.failure, l.failedAt = c, err, time.Now()
}

func (l *leg) get() (*caller.Call, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.call, l.failure
}

func (l *leg) isAt(node string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Contains(l.nodes, node) {
		l.nodes = append(l.nodes, node)
	}
}

// notYet is the phase of a leg whose phone has not rung.
const notYet model.Phase = "idle"

func (l *leg) phase() model.Phase {
	switch c, err := l.get(); {
	case err != nil || c != nil && !c.Over().IsZero():
		return model.Ended
	case c == nil && l.dialled:
		return model.Dialling
	case c == nil:
		return notYet
	case c.Answered().IsZero():
		return model.Ringing
	case c.Holds():
		return model.Held
	}
	return model.Up
}

// seen returns a snapshot of its history.
func (l *leg) seen() history.Leg {
	l.mu.Lock()
	defer l.mu.Unlock()
	h := history.Leg{Party: l.phone.Name, Number: l.number, Nodes: slices.Clone(l.nodes)}
	if l.failure != nil {
		h.Ended, h.End = l.failedAt, l.failure.Error()
	}
	if l.call != nil {
		h.SIPCallID, h.Answered, h.Acknowledged, h.Ended = l.call.ID(), l.call.Answered(), l.call.Acknowledged(), l.call.Over()
		h.End, _ = l.call.Ended()
	}
	if l.audio != nil {
		h.Voice, h.Hears = l.audio.ID(), l.audio.Heard()
	}
	return h
}

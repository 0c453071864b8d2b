package textlog

import (
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Kind is the purpose of a Signal. The values are part of the format between nodes, and to browsers.
type Kind string

const (
	Private  Kind = "private"  // a chat message for one participant
	Receipt  Kind = "receipt"  // the recipient's page has the private message with the same id
	Reaction Kind = "reaction" // for the author's room
)

const (
	// MaxSignals bounds each kind separately, so that applause cannot crowd out private messages.
	MaxSignals = 100
	// SignalLifetime is how long readers have to fetch a signal.
	SignalLifetime = 3 * time.Second
	// maxSignalBatch is in bytes of text. A batch fits into an INFO, and into an RPC beside a full Log.
	maxSignalBatch = 8 << 10
	// maxSignalBytes is what a node can fetch in a SignalLifetime, with room to spare for short signals, which it does not limit.
	// One author may use a batch of it.
	maxSignalBytes = 6 * maxSignalBatch
	shortSignal    = 256
)

// Signal is a message that is passed on and then forgotten.
type Signal struct {
	Message
	Kind Kind                `json:"kind"`
	To   store.ParticipantID `json:"to,omitempty"` // empty for a Reaction
}

// SignalBatch is the result of a read.
type SignalBatch struct {
	Signals []Signal `json:"Signals,omitempty"`
	Next    Cursor   `json:"Next"`
}

// Signals holds the signals of the last SignalLifetime. The zero value is empty, and any goroutine may use it.
type Signals struct {
	mu   sync.Mutex
	held []heldSignal // in the order of arrival
	last Cursor
}

type heldSignal struct {
	Signal
	position Cursor
	arrived  time.Time // by this node's clock, unlike At
}

// Post adds a signal unless it is there already. It returns ErrBusy if there are too many of its kind.
func (q *Signals) Post(now time.Time, s Signal) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.expire(now)
	count, bytes, ofAuthor := 1, len(s.Text), len(s.Text)
	for _, h := range q.held {
		if h.Kind != s.Kind {
			continue
		}
		if h.ID == s.ID {
			return nil
		}
		count, bytes = count+1, bytes+len(h.Text)
		if h.From == s.From {
			ofAuthor += len(h.Text)
		}
	}
	if count > MaxSignals || len(s.Text) > shortSignal && (bytes > maxSignalBytes || ofAuthor > maxSignalBatch) {
		return ErrBusy
	}
	q.last++
	q.held = append(q.held, heldSignal{s, q.last, now})
	return nil
}

// After returns the next signals after a cursor that match. A nil function matches all.
func (q *Signals) After(now time.Time, c Cursor, matches func(Signal) bool) SignalBatch {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.expire(now)
	b, bytes := SignalBatch{Next: c}, 0
	for _, h := range q.held {
		if h.position <= c {
			continue
		}
		if matches == nil || matches(h.Signal) {
			if bytes += len(h.Text); bytes > maxSignalBatch && len(b.Signals) > 0 {
				break
			}
			b.Signals = append(b.Signals, h.Signal)
		}
		b.Next = h.position
	}
	return b
}

func (q *Signals) expire(now time.Time) {
	q.held = slices.DeleteFunc(q.held, func(h heldSignal) bool { return now.Sub(h.arrived) >= SignalLifetime })
}

package textlog

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	// MaxMessages and MaxBytes, of text, bound a log. A full one fits into an RPC even if JSON escapes every character.
	MaxMessages = 200
	MaxBytes    = 128 << 10
	// MinRetention is how long readers have to fetch a message. With the bounds above it limits a conference's rate.
	MinRetention = 10 * time.Second
)

// ErrBusy means that a log is full of recent messages.
var ErrBusy = errors.New("too many messages in the conference; try again in a few seconds")

// Message is one text. Its JSON is the format between nodes, and to browsers.
type Message struct {
	ID   string              `json:"id"`
	From store.ParticipantID `json:"from"`
	Name string              `json:"name"`
	Text string              `json:"text"`
	At   time.Time           `json:"at"`
	// Group is the roster.GroupID of the room that may read it, unless it is a Broadcast to all rooms.
	Group     int64 `json:"group,omitempty"`
	Broadcast bool  `json:"broadcast,omitempty"`
	// ForLatecomers is set if the author was told that those who join later can read it.
	ForLatecomers bool `json:"forLatecomers,omitempty"`
	// FileSize is set if the message stands for a shared file, whose name is Text.
	FileSize int64 `json:"fileSize,omitempty"`
	// Guest is set for a guest's file. Nodes of 0.2.0 drop it, and the file then counts like a moderator's.
	Guest Guest `json:"guest,omitzero"`
}

// Cursor is a reader's position in one log. The zero value is the beginning.
type Cursor uint64

// Batch is the result of a read.
type Batch struct {
	Messages []Message `json:"Messages,omitempty"`
	Next     Cursor    `json:"Next"`
}

// Log is a bounded set of messages. The zero value is empty, and any goroutine may use it.
type Log struct {
	mu      sync.Mutex
	entries []entry // in the order of arrival
	bytes   int
	last    Cursor
}

type entry struct {
	Message
	position Cursor
}

// Post adds a new message. It returns ErrBusy instead of displacing one that readers may not have fetched.
func (l *Log) Post(now time.Time, m Message) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	count, bytes := 1, len(m.Text)
	for _, e := range l.entries {
		if e.ID == m.ID {
			return nil
		}
		if now.Sub(e.At) < MinRetention || e.IsFile() {
			count, bytes = count+1, bytes+len(e.Text)
		}
	}
	if m.IsFile() && !Fits(l.files(), m) {
		return ErrFilesFull
	}
	if count > MaxMessages || bytes > MaxBytes {
		return ErrBusy
	}
	l.add(m)
	return nil
}

// Merge adds the messages of another log that this one lacks.
func (l *Log) Merge(messages ...Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, m := range messages {
		if !slices.ContainsFunc(l.entries, func(e entry) bool { return e.ID == m.ID }) {
			l.add(m)
		}
	}
}

// add makes room by age and not by arrival, because a merge brings old messages late.
func (l *Log) add(m Message) {
	l.last++
	l.entries, l.bytes = append(l.entries, entry{m, l.last}), l.bytes+len(m.Text)
	for len(l.entries) > MaxMessages || l.bytes > MaxBytes {
		oldest := slices.MinFunc(l.entries, displacedFirst)
		l.entries = slices.DeleteFunc(l.entries, func(e entry) bool { return e.position == oldest.position })
		l.bytes -= len(oldest.Text)
	}
}

// After returns the messages that have arrived after a cursor, with up to maxBytes of text. The first one may be longer.
func (l *Log) After(c Cursor, maxBytes int) Batch {
	l.mu.Lock()
	defer l.mu.Unlock()
	b := Batch{Next: c}
	for _, e := range l.entries {
		if e.position <= c {
			continue
		}
		if maxBytes -= len(e.Text); maxBytes < 0 && len(b.Messages) > 0 {
			break
		}
		b.Messages, b.Next = append(b.Messages, e.Message), e.position
	}
	return b
}

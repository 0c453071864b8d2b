package conference

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Update is a roster update, which the focus sends to each node that mixes callers of the conference. Duplicate and outdated updates are
// harmless.
type Update struct {
	Conference store.Conference `json:"Conference"`
	Alone      bool             `json:"Alone,omitempty"` // see Admission
	// Events start at sequence number First. If Whole is set, they are a snapshot of the current state (roster.Summary) rather
	// than the actual history.
	First    int64                   `json:"First"`
	Events   []store.ConferenceEvent `json:"Events"`
	Whole    bool                    `json:"Whole,omitempty"`
	Leaving  bool                    `json:"Leaving,omitempty"`  // the conference is moving to another node
	Homeward bool                    `json:"Homeward,omitempty"` // it is merging into its room's main conference
	Next     *Spec                   `json:"Next,omitempty"`     // see roster.ParticipantState
	Keys     []PassedKey             `json:"Keys,omitempty"`
	// Unwatched is set until the focus is asked for active speakers, for which it needs the audio.
	Unwatched bool `json:"Unwatched,omitempty"`
	// Failure and Transfer are as in roster.ParticipantState.
	Failure  roster.TransferFailure `json:"Failure,omitzero"`
	Transfer *Attempt               `json:"Transfer,omitempty"`
	Parties  roster.Parties         `json:"Parties,omitzero"`
	Partners roster.Parties         `json:"Partners,omitzero"`
	// Names are the recorded names, at 8 kHz, of the participants that the events concern.
	Names map[store.ParticipantID][]int16 `json:"-"`
}

// ErrBehind means that a node has missed roster updates, and needs a snapshot.
var ErrBehind = errors.New("missed roster updates of the conference")

const (
	// maxPendingEvents is how many events may be queued for one node. Beyond that it gets a snapshot.
	maxPendingEvents = 256
	// notifyTimeout is how long a node may take to respond, and notifyRetryPause the pause before a retry.
	notifyTimeout    = 2 * time.Second
	notifyRetryPause = 200 * time.Millisecond
)

// follower is another node that mixes callers of a conference of this one. The conference's lock guards it.
type follower struct {
	node    store.Place
	seats   int  // of its callers, including reserved ones
	busy    bool // an update is being sent
	pending bool // there is an update to send
	whole   bool // it needs a snapshot
	waiting []store.ConferenceEvent
	keys    []PassedKey
	since   atomic.Pointer[time.Time] // start of the undelivered update, or nil; needs no lock
}

// followedBy subscribes a node to roster updates while it has callers in the conference. The lock is held.
func (c *Conference) followedBy(node store.Place) *follower {
	f := c.followers[node]
	if f == nil {
		f = &follower{node: node, whole: true}
		c.followers[node] = f
		c.notifyFollower(f)
	}
	f.seats++
	return f
}

// UndeliveredFor returns how long roster updates have failed to reach the node that mixes the participant.
func (s *Seat) UndeliveredFor() time.Duration {
	if s.follower != nil {
		if since := s.follower.since.Load(); since != nil {
			return s.conference.host.config.Clock.Since(*since)
		}
	}
	return 0
}

// LeaveAtShutdown ends the seat of another node's caller, because this node stops. The nodes of a room get no more updates. As after a
// crash, their callers then hear one another until they have a new focus. So do the parties of a bridge, unless one ends with this node.
func (s *Seat) LeaveAtShutdown() {
	c := s.conference
	c.mu.Lock()
	cause, isLocal := store.CauseShutdown, func(s *Seat) bool { return s.ingress == c.host.config.Place }
	switch {
	case !c.policy.TwoParty:
		c.abandoned = true
	case !slices.ContainsFunc(slices.Collect(maps.Values(c.seats)), isLocal):
		c.abandoned, cause = true, store.CauseNodeFailure // the other cause would end the bridge
	}
	c.mu.Unlock()
	s.Leave(cause)
}

// unfollowed records that a caller of a node has left. The lock is held.
func (c *Conference) unfollowed(node store.Place) {
	if f := c.followers[node]; f != nil {
		f.seats--
		if f.seats == 0 {
			delete(c.followers, node)
		}
	}
}

// publish queues events for all followers. The lock is held.
func (c *Conference) publish(events []store.ConferenceEvent) {
	for _, f := range c.followers {
		f.waiting = append(f.waiting, events...)
		if len(f.waiting) > maxPendingEvents {
			f.whole, f.waiting = true, nil
		}
		c.notifyFollower(f)
	}
}

// notifyFollower sends a follower's updates in order, on a goroutine that ends when none is left. The lock is held.
func (c *Conference) notifyFollower(f *follower) {
	f.pending = true
	if f.busy || c.host.config.Notify == nil {
		return
	}
	f.busy = c.host.notifying.begin(func() {
		for {
			var n Update
			more := false
			if c.contain(func() { n, more = c.nextUpdate(f) }) != nil || !more {
				return
			}
			f.since.CompareAndSwap(nil, new(c.host.config.Clock.Now()))
			err := c.host.send(f.node, n)
			if err == nil || errors.Is(err, ErrNoSuch) { // a node that has no caller yet misses nothing
				f.since.Store(nil)
			}
			if err != nil && !c.requeue(f, n, err) {
				return
			}
		}
	})
}

// nextUpdate takes a follower's pending update. more is false if there is none.
func (c *Conference) nextUpdate(f *follower) (n Update, more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !f.pending || c.roster == nil || c.abandoned {
		f.busy = false
		return n, false
	}
	n = Update{Conference: *c.row, Alone: c.alone, First: c.seq - int64(len(f.waiting)) + 1, Events: f.waiting, Whole: f.whole,
		Leaving: !c.leaveBy.IsZero(), Homeward: c.homeward, Next: c.next, Keys: f.keys}
	n.Transfer, n.Parties, n.Partners = c.ringingTransfer(), c.parties(), c.partners()
	n.Failure, n.Unwatched = c.transferFailure(), c.policy.TwoParty && !c.watched
	if f.whole {
		n.First = c.seq + 1
		n.Events = rows(c.row.ID, 1, c.roster.Summary(c.host.config.Clock.Now().UTC()))
	} else {
		n.Names = c.branch.namesIn(f.waiting)
	}
	f.pending, f.whole, f.waiting, f.keys = false, false, nil, nil
	return n, true
}

// requeue keeps an undelivered update for a retry. It returns false if the node no longer needs it.
func (c *Conference) requeue(f *follower, n Update, err error) bool {
	c.host.config.Logger.Debug("sending a roster update to node failed", "node", f.node.Node, "conference", c.row.ID, "error", err)
	c.mu.Lock()
	if c.followers[f.node] != f { // its last caller has gone
		f.busy = false
		c.mu.Unlock()
		return false
	}
	f.pending, f.keys = true, slices.Concat(n.Keys, f.keys)
	f.keys = f.keys[:min(len(f.keys), maxPassed)]
	f.waiting = append(n.Events[:len(n.Events):len(n.Events)], f.waiting...)
	if n.Whole || errors.Is(err, ErrBehind) {
		f.whole, f.waiting = true, nil
	}
	c.mu.Unlock()
	if errors.Is(err, ErrBehind) {
		return true
	}
	select {
	case <-c.host.config.Clock.After(notifyRetryPause):
		return true
	case <-c.over:
	case <-c.host.open.Done():
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	f.busy = false
	return false
}

// send delivers an update to a node.
func (h *Host) send(node store.Place, n Update) error {
	ctx, cancel := context.WithTimeout(h.open, notifyTimeout)
	defer cancel()
	return contain.Do("news", h.config.Logger, func() error { return h.config.Notify(ctx, node, n) })
}

// namesIn returns the recorded names of the participants in events. The conference's lock is held.
func (b *Branch) namesIn(events []store.ConferenceEvent) map[store.ParticipantID][]int16 {
	b.mu.Lock()
	defer b.mu.Unlock()
	names := map[store.ParticipantID][]int16{}
	for _, e := range events {
		if name := b.names[e.ParticipantID]; name != nil {
			names[e.ParticipantID] = name.PCM(prompt.Narrowband)
		}
	}
	return names
}

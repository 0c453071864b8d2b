package day

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
)

// site models call-state replication (package callflow/custody): the owners of calls, and their checkpoints.
type site struct {
	name  string
	nodes []*node

	mu    sync.Mutex
	calls map[store.CallID]checkpoint
}

// checkpoint is the encoded state of a stay, with its time.
type checkpoint struct {
	state []byte
	at    time.Time
}

func newSite(name string) *site { return &site{name: name, calls: map[store.CallID]checkpoint{}} }

// keep checkpoints a stay for failover.
func (s *site) keep(r *run, call store.CallID, stay *billing.Stay) {
	text, err := json.Marshal(stay.State(r.clock.Now()))
	r.day.must(err)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls[call] = checkpoint{text, time.Now()}
}

// resume continues a stay in a run. Nodes know the checkpoint's age, whatever their clocks show.
func (s *site) resume(r *run, call store.CallID) *billing.Stay {
	s.mu.Lock()
	k := s.calls[call]
	s.mu.Unlock()
	var state billing.StayState
	r.day.must(json.Unmarshal(k.state, &state))
	stay, err := r.service.Resume(context.Background(), state, r.clock.Now().Add(-time.Since(k.at)), r.place, r.Incarnation)
	r.day.must(err)
	return stay
}

// other returns a run of another node that takes calls, if any.
func (s *site) other(than *node) *run {
	for _, n := range s.nodes {
		if r := n.run.Load(); r != nil && n != than {
			return r
		}
	}
	return nil
}

func (s *site) release(call store.CallID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.calls, call)
}

func (s *site) goingOn(context.Context) (func(store.CallID) bool, error) {
	return func(call store.CallID) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		_, ok := s.calls[call]
		return ok
	}, nil
}

// hosted is a conference and its focus.
type hosted struct {
	store.Conference
	by     *run
	opened chan struct{} // closed after the attempt to open it
	over   bool          // according to the database
}

// end forgets a conference that has ended.
func (a *account) end(id store.ConferenceID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.conference.ID == id {
		a.conference.over = true
	}
}

// conference returns the conference of an account's room. If there is none, or its node is gone, it opens one at r.
func (r *run) conference(a *account) store.Conference {
	a.mu.Lock()
	h := a.conference
	begins := h == nil || h.over || h.by.line.isDead()
	if begins {
		epoch := uint64(1)
		if h != nil {
			epoch = h.Epoch + 1
		}
		h = &hosted{by: r, opened: make(chan struct{}), Conference: store.Conference{ID: store.NewConferenceID(), RoomID: a.room.ID, CustomerID: a.CustomerID,
			AccountID: a.ID, RoomName: a.room.Name, Kind: store.KindMain, Focus: r.place, Incarnation: r.Incarnation, Epoch: epoch, StartedAt: r.clock.Now().UTC()}}
		a.conference = h
	}
	a.mu.Unlock()
	if begins {
		r.day.must(r.journal.OpenConference(context.Background(), h.Conference))
		close(h.opened)
	}
	select {
	case <-h.opened:
	case <-h.by.dead:
	}
	return h.Conference
}

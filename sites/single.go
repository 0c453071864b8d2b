package sites

import (
	"context"
	"sync"

	"github.com/conclave-voice/conclave/store"
)

// Single is the locator of a node without a cluster: it assigns every room to that node. It is safe for concurrent use.
type Single struct {
	place store.Place

	mu       sync.Mutex
	epoch    uint64
	assigned map[store.RoomID]uint64
}

// NewSingle returns a locator for the node at place. Epochs start above incarnation, which grows with every run of the node, so
// they never fall behind those of an earlier run.
func NewSingle(place store.Place, incarnation int64) *Single {
	return &Single{place: place, epoch: uint64(incarnation), assigned: map[store.RoomID]uint64{}}
}

// Locate finds or creates the room's assignment. It replaces the assignment over, which has ended.
func (s *Single) Locate(_ context.Context, room store.Room, over Assignment) (Assignment, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	epoch, ok := s.assigned[room.ID]
	if !ok || epoch == over.Epoch {
		s.epoch++
		epoch = s.epoch
		s.assigned[room.ID] = epoch
	}
	return Assignment{Focus: s.place, Kind: store.KindMain, Epoch: epoch}, nil
}

// Follow is the same as Locate, because every conference is on this node.
func (s *Single) Follow(ctx context.Context, room store.Room, _, over Assignment) (Assignment, error) {
	return s.Locate(ctx, room, over)
}

// Main is the same as Locate.
func (s *Single) Main(ctx context.Context, room store.Room, over Assignment) (Assignment, error) {
	return s.Locate(ctx, room, over)
}

// Anchor is Locate.
func (s *Single) Anchor(ctx context.Context, room store.Room, over Assignment) (Assignment, error) {
	return s.Locate(ctx, room, over)
}

// Around always fails, because there is no other node.
func (s *Single) Around(context.Context, store.Room, Assignment, Assignment) (Assignment, error) {
	return Assignment{}, ErrNoOtherNode
}

// Healed always returns false, because there are no other sites.
func (s *Single) Healed(store.Room, bool) bool { return false }

// MayReturn likewise.
func (s *Single) MayReturn(store.Room) bool { return false }

// Healing likewise.
func (s *Single) Healing(store.Room) bool { return false }

// Current returns the room's assignment, if it has one.
func (s *Single) Current(room store.RoomID) (Assignment, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	epoch, ok := s.assigned[room]
	return Assignment{Focus: s.place, Kind: store.KindMain, Epoch: epoch}, ok
}

// Release ends the assignment of a room whose conference has closed, so that the next one gets a higher epoch. An epoch older than
// the current one changes nothing.
func (s *Single) Release(room store.RoomID, epoch uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.assigned[room] == epoch {
		delete(s.assigned, room)
	}
}

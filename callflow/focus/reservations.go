package focus

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/store"
)

// reservationTimeout is how long a seat waits for its INVITE.
const reservationTimeout = 30 * time.Second

type reservation struct {
	seat           *conference.Seat
	name           []int16
	term           uint64
	ingress        store.Place
	mixedAtIngress bool
	expiry         clockwork.Timer
}

func (r *reservation) answer() Reserved {
	return Reserved{Conference: r.seat.Conference().Row(), Expected: new(r.seat.Expected()), Mixed: r.mixedAtIngress}
}

// Reserve keeps a seat for a call that another node is about to forward. A repeated request gets the same seat. An earlier
// call of the participant may still be here, after a partition or a failover; it loses its seat when the new one enters.
func (s *Service) Reserve(ctx context.Context, want Reservation) (Reserved, error) {
	id := want.Participant
	if have := s.reservation(id); have != nil && have.term == want.Term && have.ingress == want.From {
		return have.answer(), nil
	}
	if err := s.Fence(id, want.Term); err != nil {
		return Reserved{}, err
	}
	s.cancel(id, s.reservation(id)) // an earlier node's
	if want.Mixes && s.config.Host.Linked() {
		want.Mixer = want.From
	}
	seat, err := s.config.Host.Admit(ctx, want.Admission)
	if err != nil {
		return Reserved{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if have := s.reservations[id]; have != nil { // the same request, twice at once
		seat.Cancel()
		return have.answer(), nil
	}
	r := &reservation{seat: seat, name: want.Name, term: want.Term, ingress: want.From, mixedAtIngress: want.Mixer == want.From}
	r.expiry = s.node.Clock.AfterFunc(reservationTimeout, func() {
		_ = contain.Do("seat", s.node.Logger, func() error { s.cancel(id, r); return nil })
	})
	s.reservations[id] = r
	return r.answer(), nil
}

// Fence returns ErrTaken if this node knows a later term of a participant's call.
func (s *Service) Fence(id store.ParticipantID, term uint64) error {
	local := s.config.LocalTerm(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	r, p := s.reservations[id], s.participants[id]
	if r != nil && r.term > term || p != nil && p.term > term || local > term {
		return fmt.Errorf("participant %s: %w", id, ErrTaken)
	}
	return nil
}

// Cancel frees a seat that the node from has reserved.
func (s *Service) Cancel(from store.Place, id store.ParticipantID) {
	if r := s.reservation(id); r != nil && r.ingress == from {
		s.cancel(id, r)
	}
}

// CancelAll frees all reserved seats.
func (s *Service) CancelAll() {
	s.mu.Lock()
	all := maps.Clone(s.reservations)
	s.mu.Unlock()
	for id, r := range all {
		s.cancel(id, r)
	}
}

func (s *Service) reservation(id store.ParticipantID) *reservation {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reservations[id]
}

// cancel frees r, unless it has been claimed or replaced.
func (s *Service) cancel(id store.ParticipantID, r *reservation) {
	s.mu.Lock()
	current := r != nil && s.reservations[id] == r
	if current {
		delete(s.reservations, id)
	}
	s.mu.Unlock()
	if current {
		r.expiry.Stop()
		r.seat.Cancel()
	}
}

// claim gives the reserved seat to the call that has arrived.
func (s *Service) claim(p *participant) (*reservation, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.reservations[p.id]
	if r == nil || r.ingress != p.ingress {
		return nil, false
	}
	delete(s.reservations, p.id)
	r.expiry.Stop()
	p.term, p.mixedAtIngress, p.seat = r.term, r.mixedAtIngress, r.seat
	p.polled.Store(s.node.Clock.Now().UnixNano())
	s.participants[p.id] = p
	return r, true
}

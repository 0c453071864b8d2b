package billing

import (
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Mirror keeps a node's open stays at another node, in case the database loses them together with this node's disk. Its methods
// must not wait.
type Mirror interface {
	// Round changes when all open stays are to be copied again. It is never 0.
	Round() uint64
	// Open replaces the copy of a stay. Its usage record ends that, or else Forget.
	Open(store.OpenStay)
	Forget(store.ParticipantID)
}

// WithMirror has Stay.Tick copy each stay. s may be nil.
func WithMirror(s Mirror) Option { return func(service *Service) { service.mirror = s } }

// mirrorCopy tracks whether the mirror's copy of a stay is outdated. The zero value means that there is none.
type mirrorCopy struct {
	round, term uint64
	reserved    money.Amount
	free        store.FreeTime
	gaps        time.Duration
	conference  store.ConferenceID
	user        string
}

func (c *mirrorCopy) update(s *Stay, now time.Time) {
	mirror, p := s.service.mirror, &s.Participant
	if mirror == nil || s.unpaid {
		return
	}
	current := mirrorCopy{mirror.Round(), p.IngressTerm, s.Reserved(), p.FreeTime, p.Gaps.Total(), p.ConferenceID, p.User.Key}
	if current != *c {
		*c = current
		mirror.Open(store.OpenStay{Participant: reserving(*p, c.reserved), RoomName: s.RoomName, Reserved: c.reserved,
			Lasted: now.Sub(s.meter.start)})
	}
}

// forget is for a stay that ends here without a usage record.
func (c *mirrorCopy) forget(s *Stay) {
	if c.round != 0 {
		s.service.mirror.Forget(s.Participant.ID)
	}
}

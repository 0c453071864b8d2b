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

func (s *Stay) updateCopy(now time.Time) {
	mirror, p := s.service.mirror, &s.Participant
	if mirror == nil || s.unpaid {
		return
	}
	current := mirrorCopy{mirror.Round(), p.IngressTerm, s.Reserved(), p.FreeTime, p.Gaps.Total(), p.ConferenceID, p.User.Key}
	if s.copied == nil || current != *s.copied {
		s.copied = new(current)
		mirror.Open(store.OpenStay{Participant: reserving(*p, current.reserved), RoomName: s.RoomName, Reserved: current.reserved,
			Lasted: now.Sub(s.meter.start)})
	}
}

// forgetCopy is for a stay that ends here without a usage record.
func (s *Stay) forgetCopy() {
	if s.copied != nil && s.copied.round != 0 {
		s.service.mirror.Forget(s.Participant.ID)
	}
}

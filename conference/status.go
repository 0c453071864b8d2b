package conference

import (
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// Status is what a browser's node reports for other pages to show. It affects no audio and may change often, so it is neither in the
// roster nor in the history. The node reports it again to each new focus.
type Status struct {
	Lost bool `json:"lost,omitempty"` // no media arrives, and the seat is being held
	Weak bool `json:"weak,omitempty"` // the connection loses or delays packets
	// SoundOnly is set while the page sends the sound of a shared tab, and its microphone is off.
	SoundOnly bool `json:"soundOnly,omitempty"`
}

func (c *Conference) noteStatus(k Command) decision {
	return func(*roster.Roster, time.Time) ([]roster.Event, error) {
		s := c.seats[k.By.Participant]
		if s == nil {
			return nil, roster.ErrNotIn
		}
		s.status = k.Status
		return nil, nil
	}
}

// statusesOf leaves out the zero ones. The conference's lock is held.
func statusesOf(seats map[store.ParticipantID]*Seat) (all map[store.ParticipantID]Status) {
	for id, s := range seats {
		if s.status == (Status{}) {
			continue
		}
		if all == nil {
			all = map[store.ParticipantID]Status{}
		}
		all[id] = s.status
	}
	return all
}

package hairpin

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// transferTimeout ends a Transfer that has had no outcome. The focus gives up earlier, if it can be reached.
const transferTimeout = 3 * time.Minute

// Transfer sends the caller of a hairpin to a destination, whose answer ends the hairpin. It belongs in the checkpoint of the inbound
// call. Its JSON is the format between nodes.
type Transfer struct {
	To      string          `json:"To"`
	Account store.AccountID `json:"Account"`
	Hops    int             `json:"Hops,omitzero"` // as in conference.Attempt
	Until   time.Time       `json:"Until"`
	// Attempt is the transfer that the conference In runs. Both are zero until it has begun.
	Attempt uint32             `json:"Attempt,omitzero"`
	In      store.ConferenceID `json:"In,omitempty"`
}

// NewTransfer returns one that an account pays for. Call Watch at once, and at each tick.
func NewTransfer(to string, payer store.AccountID, now time.Time) *Transfer {
	return &Transfer{To: to, Account: payer, Until: now.Add(transferTimeout)}
}

// Watch begins the transfer, also at a new focus, and reports whether it has failed.
func (t *Transfer) Watch(c *call.Call, now time.Time) (failed bool) {
	before := t.In
	_ = InBridge(c, func(m *member.Member) error { // an error is temporary, and the next tick tries again
		if m.Conference() == t.In {
			failed = m.TransferFailed(t.Attempt)
			return nil
		}
		attempt := NewAttempt(m)
		attempt.To, attempt.Account, attempt.Hops = t.To, t.Account, t.Hops
		err := m.Transfer(conference.Transfer{Attempt: attempt})
		if err == nil {
			t.Attempt, t.In = attempt.ID, m.Conference()
		}
		return err
	})
	if t.In != before {
		c.Failover.Save()
	}
	return failed || now.After(t.Until)
}

package call

import (
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// limitWarning is how long before its account's longest call a caller is warned, unless that is most of the call.
const limitWarning = time.Minute

// timeLimit ends a call that has lasted as long as its paying account allows.
type timeLimit struct{ warned bool }

// end returns the zero time if the call has no limit.
func (*timeLimit) end(c *Call) time.Time {
	stay := c.Charge.Stay
	if stay == nil || stay.Account.MaxCallTime == 0 || !c.Answered() || fault.Planted(fault.CallTimeUnlimited) {
		return time.Time{}
	}
	return c.answeredAt.Add(stay.Account.MaxCallTime)
}

func (l *timeLimit) tick(c *Call, now time.Time) {
	switch end := l.end(c); {
	case end.IsZero():
	case !now.Before(end):
		c.Release(store.CauseTimeLimit)
	case !l.warned && end.Sub(now) <= limitWarning && now.Sub(c.answeredAt) >= limitWarning/2:
		l.warned = true
		c.Emit(FundsLow{Neutral: true})
	}
}

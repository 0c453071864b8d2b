package queue

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// overflowTimeout ends a call whose transfer to the fallback has had no outcome. The focus gives up earlier, if it can be reached.
const overflowTimeout = 3 * time.Minute

// overflow is the transfer of a caller to the queue's fallback. Its JSON is the format between nodes.
type overflow struct {
	To      string          `json:"To"`
	Account store.AccountID `json:"Account"`
	Until   time.Time       `json:"Until"`
	// Attempt is the transfer that the conference In runs. Both are zero until it has begun.
	Attempt uint32             `json:"Attempt,omitzero"`
	In      store.ConferenceID `json:"In,omitempty"`
}

// overflow takes the caller out of the line, and sends it to the fallback or ends its call. result is that of queue.left.
func (w *waiting) overflow(result, why string) {
	c := w.call
	w.leaveLine()
	w.report(result)
	queue, err := w.app.queueOf(context.Background(), c)
	w.state.Overflow = &overflow{To: queue.Fallback, Account: queue.AccountID, Until: c.Now().Add(overflowTimeout)}
	c.Publish()
	if err != nil || queue.Fallback == "" {
		w.giveUp(why)
		return
	}
	c.Step("fallback", "begun", why+": "+queue.Fallback)
	w.watchOverflow(c.Now())
}

// watchOverflow begins the transfer, also at a new focus, and ends the call if it fails. Its success ends the hairpin.
func (w *waiting) watchOverflow(now time.Time) {
	o, failed := w.state.Overflow, false
	before := o.In
	_ = hairpin.InBridge(w.call, func(m *member.Member) error { // an error is temporary, and the next tick tries again
		if m.Conference() == o.In {
			failed = m.TransferFailed(o.Attempt)
			return nil
		}
		attempt := hairpin.NewAttempt(m)
		attempt.To, attempt.Account = o.To, o.Account
		err := m.Transfer(conference.Transfer{Attempt: attempt})
		if err == nil {
			o.Attempt, o.In = attempt.ID, m.Conference()
		}
		return err
	})
	if failed || now.After(o.Until) {
		w.giveUp("the fallback has not answered")
	} else if o.In != before {
		w.call.Failover.Save()
	}
}

func (w *waiting) giveUp(why string) {
	w.call.Step("queue", call.Failed, why)
	w.call.Release(store.CauseNoAnswer, prompt.CalledNoAnswer, prompt.Goodbye)
}

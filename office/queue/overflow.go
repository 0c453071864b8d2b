package queue

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// overflow takes the caller out of the line, and sends it to the fallback or ends its call. result is that of queue.left.
func (w *waiting) overflow(result, why string) {
	c := w.call
	w.leaveLine()
	w.report(result)
	queue, err := w.app.queueOf(context.Background(), c)
	w.state.Overflow = hairpin.NewTransfer(queue.Fallback, queue.AccountID, c.Now())
	w.state.Overflow.Hops = c.Party.Hops // each hairpin halves them, which ends a loop
	c.Publish()
	if err != nil || queue.Fallback == "" {
		w.giveUp(why)
		return
	}
	if c.Party.Hops <= 0 {
		w.giveUp("the call was passed on too often")
		return
	}
	c.Step("fallback", "begun", why+": "+queue.Fallback)
	w.watchOverflow(c.Now())
}

// watchOverflow ends the call if the transfer to the fallback fails.
func (w *waiting) watchOverflow(now time.Time) {
	failed := w.state.Overflow.Watch(w.call, now)
	if failed {
		w.giveUp("the fallback has not answered")
	}
}

func (w *waiting) giveUp(why string) {
	w.call.Step("queue", call.Failed, why)
	w.call.Release(store.CauseNoAnswer, prompt.CalledNoAnswer, prompt.Goodbye)
}

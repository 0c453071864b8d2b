package leg

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// Transferable is an Application that accepts REFER.
type Transferable interface {
	// Transfer handles a REFER. Leg.Notify reports the progress, from another goroutine: a NOTIFY waits for the 202.
	Transfer(to signaling.Contact)
}

// Watchable is an Application whose endpoint may subscribe to its conference.
type Watchable interface {
	// Watch handles a new, refreshed or ended subscription.
	Watch(s *signaling.Subscription)
}

// Watch passes a subscription to the application.
func (h handler) Watch(s *signaling.Subscription) bool {
	app, can := h.app.(Watchable)
	if can {
		h.Do(func() { app.Watch(s) })
	}
	return can
}

// referTimeout bounds the delay of the response to a REFER.
const referTimeout = 3 * time.Second

// Refer accepts a REFER after the application has seen it. Many phones hang up all their calls as soon as they get the 202, and by
// then the transfer must have begun.
func (h handler) Refer(to signaling.Contact) int {
	app, can := h.app.(Transferable)
	if !can {
		return 403
	}
	timeout := h.config.Clock.NewTimer(referTimeout)
	defer timeout.Stop()
	await := func(done <-chan struct{}) bool {
		select {
		case <-done:
			return true
		case <-h.Closed():
		case <-timeout.Chan():
		}
		return false
	}
	handled := make(chan struct{})
	var decided <-chan struct{}
	h.Do(func() {
		defer close(handled)
		app.Transfer(to)
		decided, h.referDecided = h.referDecided, nil
	})
	if await(handled) && decided != nil {
		await(decided)
	}
	return 202
}

// DelayAccept delays the 202 of a leg until decided is closed, within referTimeout. Call it during Transferable.Transfer.
func (l *Leg) DelayAccept(decided <-chan struct{}) { l.referDecided = decided }

// Notify reports a status to the sender of a REFER, and waits for the response. Any goroutine may call it.
func (l *Leg) Notify(to signaling.Contact, status int) {
	ctx, cancel := context.WithTimeout(context.Background(), byeTimeout)
	defer cancel()
	if err := to.NotifyStatus(ctx, status); err != nil {
		l.app.Log().Debug("sending the NOTIFY for a transfer failed", "error", err)
	}
}

package signaling

import (
	"context"
	"errors"
	"fmt"
)

// A phone whose provisional response has "Allow-Events: talk" answers the call when it gets a NOTIFY of that event in the early dialog.
// No SUBSCRIBE precedes it, and it has no body (BroadWorks SIP Access Side Extensions, section 5).

// ErrNotRinging means that the INVITE has had its final response.
var ErrNotRinging = errors.New("the phone no longer rings")

// Talk asks a ringing phone to answer, and returns when the phone has agreed. A refusal is a *StatusError. Any goroutine may call it.
type Talk func(context.Context) error

// reportAlerting passes a provisional response of an early dialog to DialRequest.Alerting.
func (all *earlyDialogs) reportAlerting(b *earlyDialog, res *message) {
	alerting := all.leg.request.Alerting
	if alerting == nil || b.talks {
		return
	}
	b.talks = res.hasToken("allow-events", "talk")
	if !b.talks {
		alerting(nil)
		return
	}
	requests := make(chan chan<- error)
	all.tasks.Go(func() { all.sendTalks(b, requests) })
	alerting(func(ctx context.Context) error {
		result := make(chan error, 1)
		select {
		case requests <- result:
		case <-all.open.Done():
			return ErrNotRinging
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		select {
		case err := <-result:
			return err
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	})
}

// sendTalks runs among the tasks that close waits for, so that the call's dialog continues after the CSeq of the last NOTIFY.
func (all *earlyDialogs) sendTalks(b *earlyDialog, requests <-chan chan<- error) {
	defer all.leg.endpoint.tasks.recovered("goroutine")
	for {
		select {
		case <-all.open.Done():
			return
		case result := <-requests:
			res, err := b.dialog.uac.exchange(all.open, "NOTIFY", []Header{{"Event", "talk"}, {"Subscription-State", "active"}})
			switch {
			case err != nil && all.open.Err() != nil: // the response to the INVITE has overtaken that to the NOTIFY
				result <- nil
			case err != nil:
				result <- fmt.Errorf("send NOTIFY: %w", err)
			case res.status >= 300:
				result <- statusError(res)
			default:
				result <- nil
			}
		}
	}
}

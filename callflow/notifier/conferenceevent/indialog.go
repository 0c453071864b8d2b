package conferenceevent

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/notifier/conferenceinfo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	// maxPerCall subscriptions may share a dialog.
	maxPerCall = 4
	// notifyInterval is the least time between two notifications.
	notifyInterval = time.Second
)

// inDialog has the subscriptions of one call. It is a call.Part.
type inDialog struct {
	call.NopPart
	service     *Service
	call        *call.Call
	subscribers []*subscriber
	notifying   bool
	notifiedAt  time.Time
}

// InDialog takes a subscription of a call that begins, is renewed or ends. It runs on the call's turn.
func (s *Service) InDialog(c *call.Call, sub *signaling.Subscription) {
	if !member.Of(c).Policy().Observable || !c.Active() {
		s.node.Tasks.Notify(func(ctx context.Context) { sub.End(ctx, "rejected", nil) })
		return
	}
	d, found := call.Find[*inDialog](c)
	if !found {
		d = &inDialog{service: s, call: c}
		c.Attach(d)
	}
	switch i := slices.IndexFunc(d.subscribers, func(have *subscriber) bool { return have.ID == sub.ID }); {
	case i >= 0:
		d.subscribers[i].Subscription, d.subscribers[i].renewed = sub, true
	case len(d.subscribers) == maxPerCall:
		s.node.Tasks.Notify(func(ctx context.Context) { sub.End(ctx, "giveup", nil) })
		return
	default:
		c.Step("watch", call.OK, "")
		d.subscribers = append(d.subscribers, new(newSubscriber(sub)))
	}
	d.notify()
}

func (d *inDialog) Handle(e call.Event) bool {
	switch e := e.(type) {
	case call.Tick:
		if len(d.subscribers) > 0 && e.Now.Sub(d.notifiedAt) >= notifyInterval {
			d.notify()
		}
	case call.Closing:
		for _, s := range d.subscribers {
			d.call.Node.Tasks.Notify(s.Subscription.Leave)
		}
		d.subscribers = nil
	}
	return false
}

// notify queries the conference and notifies all subscribers, unless that is under way.
func (d *inDialog) notify() {
	if d.notifying {
		return
	}
	d.notifying, d.notifiedAt = true, d.call.Now()
	m := member.Of(d.call)
	viewer, node := m.Participant(), m.Assignment().Focus
	var notifiers []func(context.Context, *conferenceinfo.Conference)
	for _, s := range d.subscribers {
		notifiers = append(notifiers, s.notifier(d.notifiedAt))
	}
	d.call.Node.Tasks.Notify(func(ctx context.Context) {
		defer d.call.Do(d.notified)
		var conf *conferenceinfo.Conference
		if viewer != "" {
			conf = d.service.conference(ctx, node, conference.Question{Participant: viewer})
		}
		for _, notify := range notifiers {
			notify(ctx, conf)
		}
	})
}

func (d *inDialog) notified() {
	d.notifying = false
	d.subscribers = slices.DeleteFunc(d.subscribers, func(s *subscriber) bool { return s.over })
	if slices.ContainsFunc(d.subscribers, func(s *subscriber) bool { return s.renewed }) {
		d.notify()
	}
}

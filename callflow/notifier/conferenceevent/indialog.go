package conferenceevent

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/callflow/notifier/conferenceinfo"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// maxPerCall bounds the subscriptions of one call.
const maxPerCall = 4

// inDialog has the subscriptions of one call. It is a call.Part.
type inDialog struct {
	call.NopPart
	pkg         Package
	call        *call.Call
	subscribers []*subscriber
	notifying   bool
	notifiedAt  time.Time
}

// subscriber is one subscription. While the call is notifying, a goroutine owns documents and over.
type subscriber struct {
	*signaling.Subscription
	renewed   bool // the next NOTIFY must have the full state
	documents conferenceinfo.Encoder
	over      bool
}

// InDialog takes a subscription of a call that begins, is renewed or ends. It runs on the call's turn.
func (p Package) InDialog(c *call.Call, sub *signaling.Subscription) {
	if !member.Of(c).Policy().Observable || !c.Active() {
		p.end(sub, "rejected")
		return
	}
	d, found := call.Find[*inDialog](c)
	if !found {
		d = &inDialog{pkg: p, call: c}
		c.Attach(d)
	}
	switch i := slices.IndexFunc(d.subscribers, func(have *subscriber) bool { return have.ID == sub.ID }); {
	case i >= 0:
		d.subscribers[i].Subscription, d.subscribers[i].renewed = sub, true
	case len(d.subscribers) == maxPerCall:
		p.end(sub, "giveup")
		return
	default:
		c.Step("watch", call.OK, "")
		d.subscribers = append(d.subscribers, &subscriber{Subscription: sub, renewed: true, documents: conferenceinfo.Encoder{Entity: sub.Entity}})
	}
	d.notify()
}

func (p Package) end(sub *signaling.Subscription, reason string) {
	p.Node.Tasks.Notify(func(ctx context.Context) { sub.Notify(ctx, reason, nil) })
}

func (d *inDialog) Handle(e call.Event) bool {
	switch e := e.(type) {
	case call.Tick:
		if len(d.subscribers) > 0 && e.Now.Sub(d.notifiedAt) >= notifier.PollInterval {
			d.notify()
		}
	case call.Closing:
		for _, s := range d.subscribers {
			if s.OwnDialog { // that of the call has ended
				d.pkg.end(s.Subscription, "noresource")
			}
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
	at := location{focus: m.Assignment().Focus, viewer: m.Participant()}
	var senders []func(context.Context, *conferenceinfo.Conference)
	for _, s := range d.subscribers {
		senders = append(senders, s.sender(d.notifiedAt))
	}
	d.call.Node.Tasks.Notify(func(ctx context.Context) {
		defer d.call.Do(d.notified)
		conf, _ := d.pkg.read(ctx, at)
		for _, send := range senders {
			send(ctx, conf)
		}
	})
}

// sender returns a function that sends the changes in a conference. It may run while the phone renews the subscription.
func (s *subscriber) sender(now time.Time) func(context.Context, *conferenceinfo.Conference) {
	current, renewed := s.Subscription, s.renewed
	s.renewed = false
	return func(ctx context.Context, conf *conferenceinfo.Conference) {
		document := s.documents.Next(conf, renewed)
		if !now.Before(current.Until) {
			s.over = current.Notify(ctx, "timeout", document)
		} else if document != nil || renewed {
			s.over = current.Notify(ctx, "", document)
		}
	}
}

func (d *inDialog) notified() {
	d.notifying = false
	d.subscribers = slices.DeleteFunc(d.subscribers, func(s *subscriber) bool { return s.over })
	if slices.ContainsFunc(d.subscribers, func(s *subscriber) bool { return s.renewed }) {
		d.notify()
	}
}

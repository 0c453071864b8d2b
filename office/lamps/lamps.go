package lamps

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

const (
	event = "dialog"
	// doNotDisturb begins the name of that lamp, before the user's key. No user name has a colon.
	doNotDisturb = "dnd:"
	// messages begins the name of a mailbox.Lamp.
	messages = "mailbox:"
	// night begins the name of a night key's lamp, before the id of the opening hours.
	night = "night:"
)

// Directory finds what a customer's users dial.
type Directory interface {
	Colleague(ctx context.Context, c store.CustomerID, name string) (user store.SIPUser, found bool)
	Settings(ctx context.Context, c store.CustomerID) store.Office
	Hours(ctx context.Context, c store.CustomerID, dialled string) (store.Group, error)
}

// Forwarding has the users' do not disturb.
type Forwarding interface {
	DoNotDisturb(store.CustomerID, store.SIPUser) bool
	Watch(func(customer store.CustomerID, userKey string))
}

// Package is a notifier.Package. It reads this node's activity board, to which replication/officesync/dialogs.go brings the calls of other
// nodes and sites.
type Package struct {
	Board      *activity.Board
	Directory  Directory
	Forwarding Forwarding
	Mailboxes  *mailbox.Mailboxes
	Night      groups.NightKeys
}

// Serve registers the package with a notifier, and reports all changes to it.
func (p Package) Serve(n *notifier.Service) {
	n.Register(p)
	p.Board.Watch(func(party activity.Party) { n.Changed(event, notifier.Resource(party)) })
	p.Night.Watch(func(customer store.CustomerID, hours store.GroupID) {
		n.Changed(event, notifier.Resource{Customer: customer, Name: night + string(hours)})
	})
	p.Forwarding.Watch(func(customer store.CustomerID, userKey string) {
		n.Changed(event, notifier.Resource{Customer: customer, Name: doNotDisturb + userKey})
	})
	p.Mailboxes.WatchLamps(func(l mailbox.Lamp) {
		n.Changed(event, notifier.Resource{Customer: l.Customer, Name: messages + l.Name()})
	})
}

// Keys tells which phones have a key with a lamp.
type Keys struct{ Notifier *notifier.Service }

// HasDoNotDisturb reports whether the phone that has made a user's call subscribes to the lamp of that user's do not disturb.
func (k Keys) HasDoNotDisturb(c *call.Call, customer store.CustomerID, user store.SIPUser) bool {
	return k.Notifier.CallerSubscribes(c, user, event, notifier.Resource{Customer: customer, Name: doNotDisturb + user.Key()})
}

func (Package) Event() string       { return event }
func (Package) ContentType() string { return "application/dialog-info+xml" }

// Resolve takes a user name, an extension, or the customer's code of a park slot, a mailbox, a night key or do not disturb.
func (p Package) Resolve(ctx context.Context, subscriber store.SIPUser, customer store.CustomerID, target string) (string, bool) {
	if user, found := p.Directory.Colleague(ctx, customer, target); found {
		return user.Username, true
	}
	switch code, _ := p.Directory.Settings(ctx, customer).Match(target); code.Feature {
	case store.FeatureNight:
		hours, err := p.Directory.Hours(ctx, customer, code.Argument)
		return night + string(hours.ID), err == nil
	case store.FeaturePark:
		return activity.Slot(code.Argument), true
	case store.FeatureDoNotDisturb:
		return doNotDisturb + subscriber.Key(), true
	case store.FeatureVoiceMail:
		if owner, found := p.Directory.Colleague(ctx, customer, cmp.Or(code.Argument, subscriber.Username)); found {
			l, allowed := p.Mailboxes.LampOf(mailbox.Of(customer, owner), subscriber)
			return messages + l.Name(), allowed
		}
	}
	return "", false
}

// Document shows the most urgent of a party's calls, or of equally urgent ones the oldest.
func (p Package) Document(r notifier.Resource, v notifier.View) []byte {
	if key, is := strings.CutPrefix(r.Name, doNotDisturb); is {
		return render(litIf(p.Forwarding.DoNotDisturb(r.Customer, store.SIPUser{Username: key})), v) // such a user has that key
	}
	if name, is := strings.CutPrefix(r.Name, messages); is {
		fresh, _ := p.Mailboxes.Shown(mailbox.LampNamed(r.Customer, name))
		return render(litIf(fresh > 0), v)
	}
	if hours, is := strings.CutPrefix(r.Name, night); is {
		return render(litIf(p.Night.On(r.Customer, store.GroupID(hours))), v)
	}
	dialogs := p.Board.Of(activity.Party(r))
	if len(dialogs) == 0 {
		return render(lamp{state: terminated}, v)
	}
	return render(lampOf(slices.MaxFunc(dialogs, func(a, b activity.Dialog) int { return urgency(a) - urgency(b) })), v)
}

func litIf(on bool) lamp {
	if on {
		return lamp{state: confirmed}
	}
	return lamp{state: terminated}
}

// urgency puts a ringing call first, so that colleagues can pick it up while the user talks. A user who holds one call and makes
// another is busy.
func urgency(d activity.Dialog) int {
	switch {
	case d.Ringing():
		return 3
	case d.Answered && !d.Holds:
		return 2
	case d.Answered:
		return 1
	}
	return 0
}

func lampOf(d activity.Dialog) lamp {
	l := lamp{state: early, direction: "initiator", holds: d.Holds}
	if d.Answered {
		l.state = confirmed
	}
	if d.Called {
		l.direction = "recipient"
	}
	if d.Ringing() || strings.HasPrefix(d.Name, activity.Slot("")) {
		l.callID, l.localTag, l.remoteTag, l.remote, l.remoteName = d.SIPCallID, d.LocalTag, d.RemoteTag, d.Remote, d.RemoteName
	}
	return l
}

package notifier

import (
	"context"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// subscription is one that this node owns. Service.mu guards it.
type subscription struct {
	record
	key    officestate.Key
	pkg    eventPackage
	poller Poller // nil unless pkg is a PolledPackage
	phone  *phone // nil unless it is in the table
	// next is the version of the next document. Its CSeq is one more.
	next uint32

	due        bool   // its document may have changed
	forced     bool   // the next document is sent even if it has not
	ending     string // the reason that the next NOTIFY gives for being the last
	failures   uint8  // consecutive NOTIFYs that were refused or could not be sent
	outOfOrder bool   // the phone may have had a higher CSeq
	accepting  uint8  // requests that wait for their 200; some phones refuse a NOTIFY that overtakes it
	queuedAt   *phone
	cancel     context.CancelFunc // of the NOTIFY in flight, if there is one

	// last is used without the lock, by the sender of the NOTIFY in flight.
	last struct {
		version uint32
		hash    uint64
	}
}

// topic is a resource of an event package.
type topic struct {
	event string
	Resource
}

func (sub *subscription) topic() topic {
	return topic{sub.pkg.Event(), Resource{sub.key.Customer, sub.Resource}}
}

// credentials identify a user with one password.
type credentials struct {
	customer         store.CustomerID
	key, name, proof string
}

// subscriber is a user who has subscriptions.
type subscriber struct {
	credentials
	phones  map[*phone]struct{}
	count   int // of subscriptions
	checked time.Time
}

type phoneKey struct {
	subscriber *subscriber
	contact    string
	flow       signaling.Flow
	// polled gives such a subscription a window of its own, so that its queries delay no other.
	polled *subscription
}

// phone is the destination of some subscriptions. Several may share the flow of a proxy.
type phone struct {
	phoneKey
	subscriptions map[*subscription]struct{}

	queue   []*subscription
	senders int
	// unanswered counts the consecutive NOTIFYs without a response.
	unanswered   int
	disconnected bool      // the last one could not be sent
	waitingSince time.Time // for a response
	heard        time.Time
}

// table has the subscriptions of this node.
type table struct {
	byID        map[string]*subscription
	byTopic     map[topic]map[*subscription]struct{}
	byCustomer  map[store.CustomerID]int
	byHome      map[string]map[*subscription]struct{} // until they are handed back
	subscribers map[credentials]*subscriber
	phones      map[phoneKey]*phone
	polled      map[*subscription]struct{}
	paused      map[*subscription]time.Time // until their next attempt
}

func newTable() table {
	return table{
		byID: map[string]*subscription{}, byTopic: map[topic]map[*subscription]struct{}{}, byCustomer: map[store.CustomerID]int{},
		subscribers: map[credentials]*subscriber{}, phones: map[phoneKey]*phone{}, paused: map[*subscription]time.Time{},
		polled: map[*subscription]struct{}{}, byHome: map[string]map[*subscription]struct{}{},
	}
}

func credentialsOf(key officestate.Key, r *record) credentials {
	return credentials{key.Customer, key.Owner, r.User, r.Proof}
}

// put adds a subscription, or replaces its record.
func (t *table) put(sub *subscription, r record, now time.Time) {
	c := credentialsOf(sub.key, &r)
	user := t.subscribers[c]
	if user == nil {
		user = &subscriber{credentials: c, phones: map[*phone]struct{}{}, checked: now}
	}
	key := phoneKey{subscriber: user, contact: withoutParameters(r.Dialog.Target), flow: r.Dialog.Flow}
	if sub.poller != nil {
		key.polled, t.polled[sub] = sub, struct{}{}
	}
	p := t.phones[key]
	if p == nil {
		p = &phone{phoneKey: key, subscriptions: map[*subscription]struct{}{}}
	}
	if sub.phone != p && sub.cancel != nil {
		sub.cancel() // its response may take half a minute not to come
	}
	t.unlink(sub)

	sub.record, sub.phone = r, p
	t.byID[sub.key.ID], t.subscribers[c], t.phones[key] = sub, user, p
	p.subscriptions[sub], user.phones[p] = struct{}{}, struct{}{}
	if t.byTopic[sub.topic()] == nil {
		t.byTopic[sub.topic()] = map[*subscription]struct{}{}
	}
	t.byTopic[sub.topic()][sub] = struct{}{}
	if r.Home != "" {
		if t.byHome[r.Home] == nil {
			t.byHome[r.Home] = map[*subscription]struct{}{}
		}
		t.byHome[r.Home][sub] = struct{}{}
	}
	t.byCustomer[c.customer]++
	user.count++
}

// drop removes a subscription without a NOTIFY, and leaves its record alone.
func (t *table) drop(sub *subscription) {
	t.unlink(sub)
	delete(t.polled, sub)
	if sub.cancel != nil {
		sub.cancel()
	}
}

func (t *table) unlink(sub *subscription) {
	p := sub.phone
	if p == nil {
		return
	}
	user := p.subscriber
	sub.phone = nil
	delete(t.byID, sub.key.ID)
	delete(t.paused, sub)
	t.unlinkHome(sub)
	delete(t.byTopic[sub.topic()], sub)
	if len(t.byTopic[sub.topic()]) == 0 {
		delete(t.byTopic, sub.topic())
	}
	t.byCustomer[user.customer]--
	if t.byCustomer[user.customer] == 0 {
		delete(t.byCustomer, user.customer)
	}
	delete(p.subscriptions, sub)
	if len(p.subscriptions) == 0 {
		delete(t.phones, p.phoneKey)
		delete(user.phones, p)
	}
	user.count--
	if user.count == 0 {
		delete(t.subscribers, user.credentials)
	}
}

func (t *table) unlinkHome(sub *subscription) {
	delete(t.byHome[sub.Home], sub)
	if len(t.byHome[sub.Home]) == 0 {
		delete(t.byHome, sub.Home)
	}
}

// subscriptions yields those of all the user's phones. They may be dropped meanwhile.
func (u *subscriber) subscriptions(yield func(*subscription) bool) {
	for p := range u.phones {
		for sub := range p.subscriptions {
			if !yield(sub) {
				return
			}
		}
	}
}

func withoutParameters(uri string) string {
	uri, _, _ = strings.Cut(uri, ";")
	return uri
}

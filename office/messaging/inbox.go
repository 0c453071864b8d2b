package messaging

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// MaxWaiting is the limit of a user's undelivered messages.
	MaxWaiting = 100
	// Retention is how long a message waits.
	Retention = 7 * 24 * time.Hour
	// maxCustomerBytes leaves most of a customer's office state to the other features.
	maxCustomerBytes = officestate.MaxCustomerBytes / 4
	// recordOverhead estimates the memory of a record besides its text.
	recordOverhead = 700
)

var (
	errInboxFull    = fmt.Errorf("the recipient already has %d undelivered messages", MaxWaiting)
	errCustomerFull = fmt.Errorf("the customer's stored messages have reached the limit of %d MiB", maxCustomerBytes>>20)
)

// message is an instant message. Its field names are the stored format.
type message struct {
	content
	// From and To are user names.
	From     string    `json:"From,omitempty"`
	To       string    `json:"To,omitempty"`
	FromName string    `json:"FromName,omitempty"`
	Date     time.Time `json:"Date,omitzero"`
	// Emergency marks the notice of an emergency call. No phone can set it.
	Emergency bool `json:"Emergency,omitempty"`
}

// isDelivered reports whether this is the empty record that replaces a delivered message. That expires with the message, so it is
// remembered for no longer than needed, and counts toward the customer's limit.
func (m message) isDelivered() bool { return m.To == "" }

func (m message) request() registrar.Request {
	r := registrar.Request{
		Method: "MESSAGE", From: signaling.Party{User: m.From, Display: m.FromName}, CallID: m.ID, Body: m.Body,
		Headers: []signaling.Header{{Name: "Date", Value: m.Date.UTC().Format(http.TimeFormat)}},
	}
	if m.Emergency {
		r.Headers = append(r.Headers, signaling.Header{Name: "Priority", Value: "emergency"})
	}
	return r
}

func (m message) size() int { return recordOverhead + len(m.Body.Data)*4/3 } // in base64

type stored = officestate.Entry[message]

// inboxes has the stored messages of all users.
type inboxes struct {
	table  officestate.Table[message]
	adding sync.Mutex // makes the check of the limits and the write one step

	mu    sync.Mutex
	sizes map[officestate.Key]int
	bytes map[store.CustomerID]int
}

func newInboxes(state *officestate.State) *inboxes {
	in := &inboxes{
		table: officestate.NewTable[message](state, "message", officestate.Durable),
		sizes: map[officestate.Key]int{}, bytes: map[store.CustomerID]int{},
	}
	in.table.Watch(in.measure)
	for _, e := range in.table.List("", "") {
		in.measure(e.Key)
	}
	return in
}

// measure follows the change of a record.
func (in *inboxes) measure(k officestate.Key) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.bytes[k.Customer] -= in.sizes[k]
	delete(in.sizes, k)
	if m, found := in.table.Get(k); found {
		in.sizes[k] = m.size()
		in.bytes[k.Customer] += m.size()
	}
}

func (in *inboxes) used(customer store.CustomerID) int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.bytes[customer]
}

// waiting returns a user's undelivered messages, the oldest first. The notices of emergency calls come before all others, because a
// message that a phone cannot take holds up those after it.
func (in *inboxes) waiting(customer store.CustomerID, user store.SIPUser) []stored {
	var alerts, others []stored
	for _, e := range in.table.List(customer, user.Key()) {
		switch {
		case e.Value.isDelivered():
		case e.Value.Emergency:
			alerts = append(alerts, e)
		default:
			others = append(others, e)
		}
	}
	return append(alerts, others...)
}

// add stores a message. It returns when the message is on this node's disk.
func (in *inboxes) add(customer store.CustomerID, to store.SIPUser, m message) error {
	in.adding.Lock()
	defer in.adding.Unlock()
	switch {
	case len(in.waiting(customer, to)) >= MaxWaiting:
		return errInboxFull
	case in.used(customer)+m.size() > maxCustomerBytes:
		return errCustomerFull
	}
	return in.table.Put(newKey(customer, to, m), m, m.Date.Add(Retention))
}

// addAlert is add for the notice of an emergency call, which other messages cannot crowd out. Beyond MaxWaiting notices it replaces the
// oldest.
func (in *inboxes) addAlert(customer store.CustomerID, to store.SIPUser, m message) error {
	in.adding.Lock()
	defer in.adding.Unlock()
	if err := in.table.PutUrgent(newKey(customer, to, m), m, m.Date.Add(Retention)); err != nil {
		return err
	}
	if waiting := in.waiting(customer, to); len(waiting) > MaxWaiting && waiting[MaxWaiting].Value.Emergency {
		return in.markDelivered(waiting[0])
	}
	return nil
}

// newKey returns a key for a message. The keys of a user sort by time.
func newKey(customer store.CustomerID, to store.SIPUser, m message) officestate.Key {
	return officestate.UserKey(customer, to, fmt.Sprintf("%016x-%.8s", m.Date.UnixNano(), rand.Text()))
}

func (in *inboxes) markDelivered(e stored) error { return in.table.Put(e.Key, message{}, e.Expires) }

package mailbox

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// MaxListeners is the limit of one mailbox.
const MaxListeners = 100

// Listeners are the colleagues with whom mailboxes are shared. Any goroutine may use them.
type Listeners struct {
	names officestate.Table[string] // by the mailbox and the listener's store.SIPUser.Key
}

// NewListeners returns those in a node's office state.
func NewListeners(state *officestate.State) Listeners {
	return Listeners{officestate.NewTable[string](state, "mailbox.listener", officestate.Durable)}
}

// Admit reports whether a store.SIPUser.Key is that of a mailbox's owner or of a listener.
func (l Listeners) Admit(b Box, userKey string) bool {
	_, listens := l.names.Get(b.key(userKey))
	return listens || userKey == b.Owner
}

// Names returns the sorted user names of a mailbox's listeners.
func (l Listeners) Names(b Box) []string {
	names := []string{}
	for _, e := range l.names.List(b.Customer, b.Owner) {
		names = append(names, e.Value)
	}
	slices.Sort(names)
	return names
}

// Set replaces a mailbox's listeners by some users of its customer.
func (l Listeners) Set(b Box, users []store.SIPUser) error {
	if len(users) > MaxListeners {
		return refusal.Mark(fmt.Errorf("%w listeners: name at most %d", store.ErrInvalid, MaxListeners),
			"listeners", "max-items", "max", MaxListeners)
	}
	names := map[string]string{}
	for _, u := range users {
		names[u.Key()] = u.Username
	}
	delete(names, b.Owner)
	var batch officestate.Batch
	for _, e := range l.names.List(b.Customer, b.Owner) {
		if names[e.ID] == "" {
			l.names.DeleteIn(&batch, e.Key)
		}
	}
	for key, name := range names {
		l.names.PutIn(&batch, b.key(key), name, time.Time{})
	}
	return batch.Write()
}

// FollowUser gives a listener its new name. An empty one removes it from all mailboxes of the customer.
func (l Listeners) FollowUser(customer store.CustomerID, old, name string) error {
	var batch officestate.Batch
	for _, e := range l.names.List(customer, "") {
		switch {
		case e.Value != old:
		case name == "":
			l.names.DeleteIn(&batch, e.Key)
		default:
			l.names.PutIn(&batch, e.Key, name, time.Time{})
		}
	}
	return batch.Write()
}

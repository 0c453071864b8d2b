package mailbox

import (
	"strings"

	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// Lamp is a mailbox as one user watches it. It names that user, so that it goes dark as soon as the mailbox is no longer shared.
type Lamp struct {
	Box
	Watcher string // a store.SIPUser.Key, which has no colon
}

// Shared reports whether the mailbox is a colleague's.
func (l Lamp) Shared() bool { return l.Watcher != l.Owner }

// Name is unique within the customer. Subscriptions store it.
func (l Lamp) Name() string {
	if l.Shared() {
		return l.Owner + ":" + l.Watcher
	}
	return l.Owner
}

// LampNamed is the inverse of Lamp.Name.
func LampNamed(customer store.CustomerID, name string) Lamp {
	owner, watcher, shared := strings.Cut(name, ":")
	if !shared {
		watcher = owner
	}
	return Lamp{Box{customer, owner}, watcher}
}

// LampOf returns a user's lamp for a mailbox, and whether the user may have it.
func (m *Mailboxes) LampOf(b Box, watcher store.SIPUser) (_ Lamp, allowed bool) {
	return Lamp{b, watcher.Key()}, m.Listeners.Admit(b, watcher.Key())
}

// Shown returns the Counts that a lamp shows.
func (m *Mailboxes) Shown(l Lamp) (fresh, heard int) {
	if !m.Listeners.Admit(l.Box, l.Watcher) {
		return 0, 0
	}
	return m.Counts(l.Box)
}

// EachLamp calls f for the lamps of a mailbox's owner and listeners.
func (m *Mailboxes) EachLamp(b Box, f func(Lamp)) {
	f(Lamp{b, b.Owner})
	for _, e := range m.Listeners.names.List(b.Customer, b.Owner) {
		f(Lamp{b, e.ID})
	}
}

// WatchLamps has f called for each lamp that may have changed, at any node. It must not block.
func (m *Mailboxes) WatchLamps(f func(Lamp)) {
	m.Watch(func(b Box) { m.EachLamp(b, f) })
	m.Listeners.names.Watch(func(k officestate.Key) { f(Lamp{Box{k.Customer, k.Owner}, k.ID}) })
}

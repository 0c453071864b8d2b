package groups

import (
	"time"

	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// NightKeys has the switches that close opening hours by hand. Any goroutine may use it.
type NightKeys struct{ table officestate.Table[nightKey] }

// nightKey is the state of one. Its JSON is the stored format.
type nightKey struct {
	On bool         `json:"On,omitzero"`
	By store.CallID `json:"By,omitempty"` // that has toggled it last
}

func keyOf(c store.CustomerID, g store.GroupID) officestate.Key {
	return officestate.Key{Customer: c, Owner: string(g)}
}

// On reports whether a night key is on.
func (n NightKeys) On(c store.CustomerID, g store.GroupID) bool {
	k, _ := n.table.Get(keyOf(c, g))
	return k.On
}

// Set turns a night key on or off. Off is written too, so that it wins over an earlier change at a site that is cut off.
func (n NightKeys) Set(g store.Group, on bool) error {
	return n.table.Put(keyOf(g.CustomerID, g.ID), nightKey{On: on}, time.Time{})
}

// Toggle returns the new state. A call toggles once, even if it begins again after a failover.
func (n NightKeys) Toggle(g store.Group, by store.CallID) (on bool, _ error) {
	k, _ := n.table.Get(keyOf(g.CustomerID, g.ID))
	if k.By == by {
		return k.On, nil
	}
	return !k.On, n.table.Put(keyOf(g.CustomerID, g.ID), nightKey{On: !k.On, By: by}, time.Time{})
}

// Delete forgets the night key of a group that has been removed.
func (n NightKeys) Delete(g store.Group) error { return n.table.Delete(keyOf(g.CustomerID, g.ID)) }

// Watch has f called after a night key has changed at any node. f must not block.
func (n NightKeys) Watch(f func(store.CustomerID, store.GroupID)) {
	n.table.Watch(func(k officestate.Key) { f(k.Customer, store.GroupID(k.Owner)) })
}

// NewNightKeys returns those in a node's office state.
func NewNightKeys(state *officestate.State) NightKeys {
	return NightKeys{officestate.NewTable[nightKey](state, "night-key", officestate.Durable)}
}

package usersettings

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

const (
	// MaxEntries is the limit of a user's own speed dials.
	MaxEntries = 100
	// redialTime is how long the last destination is remembered.
	redialTime = 30 * 24 * time.Hour
)

// SpeedDials is a view of the destinations of all users. Any goroutine may use it.
type SpeedDials struct {
	entries officestate.Table[string] // by their digits
	last    officestate.Table[string]
}

// NewSpeedDials returns the lists in a node's office state.
func NewSpeedDials(state *officestate.State) *SpeedDials {
	return &SpeedDials{
		entries: officestate.NewTable[string](state, "speed-dial", officestate.Durable),
		last:    officestate.NewTable[string](state, "last-dialled", officestate.Cluster), // a call must not wait for the disk
	}
}

// Get returns the destination of one of a user's speed dials, or "".
func (l *SpeedDials) Get(customer store.CustomerID, user store.SIPUser, digits string) string {
	to, _ := l.entries.Get(officestate.UserKey(customer, user, digits))
	return to
}

// All returns a user's destinations by their digits.
func (l *SpeedDials) All(customer store.CustomerID, user store.SIPUser) map[string]string {
	all := map[string]string{}
	for _, e := range l.entries.List(customer, user.Key()) {
		all[e.ID] = e.Value
	}
	return all
}

// Edit sets the given speed dials, and removes those whose destination is empty. If one is refused, none changes.
func (l *SpeedDials) Edit(customer store.CustomerID, user store.SIPUser, changes map[string]string) error {
	result, order := l.All(customer, user), slices.Sorted(maps.Keys(changes))
	for _, digits := range order {
		result[digits] = changes[digits]
		if changes[digits] == "" {
			delete(result, digits)
		} else if err := store.ValidateSpeedDial(digits, changes[digits]); err != nil {
			return err
		}
	}
	if len(result) > MaxEntries {
		return fmt.Errorf("%w speed dials: a user has at most %d; put shared ones into the office's list", store.ErrInvalid, MaxEntries)
	}
	var batch officestate.Batch
	for _, digits := range order {
		if key := officestate.UserKey(customer, user, digits); changes[digits] == "" {
			l.entries.DeleteIn(&batch, key)
		} else {
			l.entries.PutIn(&batch, key, changes[digits], time.Time{})
		}
	}
	return batch.Write()
}

// FollowUser points a customer's speed dials for a user at its new name. An empty one removes them.
func (l *SpeedDials) FollowUser(customer store.CustomerID, old, name string) (err error) {
	for _, e := range l.entries.List(customer, "") {
		switch to, found := store.Renamed(e.Value, old, name); {
		case !found:
		case to == "":
			err = errors.Join(err, l.entries.Delete(e.Key))
		default:
			err = errors.Join(err, l.entries.Put(e.Key, to, time.Time{}))
		}
	}
	return err
}

// Last returns the destination that a user has dialled last, or "".
func (l *SpeedDials) Last(customer store.CustomerID, user store.SIPUser) string {
	to, _ := l.last.Get(officestate.UserKey(customer, user, ""))
	return to
}

// SetLast remembers the destination that a user has dialled.
func (l *SpeedDials) SetLast(customer store.CustomerID, user store.SIPUser, to string, now time.Time) error {
	return l.last.Put(officestate.UserKey(customer, user, ""), to, now.Add(redialTime))
}

package focus

import (
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// Extensions is conference.Extensions in the office state, which needs neither the database nor the other sites.
type Extensions struct {
	// State is a function because a node opens its office state after its conference.Host.
	State func() *officestate.State
}

func (e Extensions) table() officestate.Table[roster.Timetable] {
	return officestate.NewTable[roster.Timetable](e.State(), "conference-extension", officestate.Durable)
}

func keyOf(room *store.Room) officestate.Key {
	return officestate.Key{Customer: room.CustomerID, Owner: string(room.ID)}
}

// Get implements conference.Extensions.
func (e Extensions) Get(room *store.Room) roster.Timetable {
	t, _ := e.table().Get(keyOf(room))
	return t
}

// Set implements conference.Extensions.
func (e Extensions) Set(room *store.Room, t roster.Timetable) error {
	switch t {
	case e.Get(room):
		return nil
	case roster.Timetable{}:
		return e.table().Delete(keyOf(room))
	}
	return e.table().Put(keyOf(room), t, t.EndsAt())
}

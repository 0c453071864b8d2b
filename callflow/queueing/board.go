package queueing

import (
	"cmp"

	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// Entry returns what the activity board has for a place in an application's queue.
func Entry(account store.AccountID, id store.CallID, p Place) activity.Dialog {
	return activity.Dialog{
		Party: activity.QueuesOf(account), Call: EntryID(id), Since: p.Since,
		Queued: activity.Queued{Queue: p.Queue, Call: p.Call, Part: string(p.Part), Priority: p.Priority},
	}
}

// EntryID differs from the id of the call, which may be on the board as that of a SIP user too.
func EntryID(id store.CallID) store.CallID { return "place:" + id }

// PlaceOf reads an entry of either kind of queue.
func PlaceOf(d activity.Dialog) Place {
	q := d.Queued
	if group, is := d.Queue(); is {
		q.Queue, q.Call, q.Part = string(group), d.Call, cmp.Or(q.Part, string(Waits))
	}
	return Place{Queue: q.Queue, Call: q.Call, Part: Part(q.Part), Priority: q.Priority, Since: d.Since}
}

// Read returns a party's queues, or only the named one, and whether all nodes have been heard from.
func Read(board *activity.Board, of activity.Party, name string) (_ []Queue, whole bool) {
	var places []Place
	whole = board.Visit(of, func(d activity.Dialog) {
		if p := PlaceOf(d); p.Part != "" && (name == "" || p.Queue == name) { // a relay of the previous release drops the part
			places = append(places, p)
		}
	})
	return Assemble(places), whole
}

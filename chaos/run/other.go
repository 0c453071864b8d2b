package run

import (
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/system"
)

// The system may be another SIP conference server, for comparison. Only its callers' audio is known: its rooms exist already, each counts
// as one conference throughout, and records and ownership are not checked.

// borrow maps the scenario's rooms to the server's existing ones.
func (r *runner) borrow(have []system.Room) error {
	r.seen.OnlyHeard = true
	wanted := r.AllRooms()
	if len(wanted) > len(have) {
		return fmt.Errorf("scenario %s has %d rooms, and the inventory names %d: add more to rooms", r.Name, len(wanted), len(have))
	}
	for i, known := range wanted {
		r.rooms = append(r.rooms, room{Room: known, number: have[i].Number, guest: have[i].Code, host: have[i].Code, mixed: have[i].Node})
		r.seen.Rooms = append(r.seen.Rooms, history.Room{Name: known.Name, Home: known.Home})
		r.seen.Tenures = append(r.seen.Tenures, history.Tenure{ID: known.Name, Room: known.Name, Kind: "main", Site: r.siteOf(have[i].Node), Node: have[i].Node, Epoch: 1, From: r.seen.Began})
	}
	return nil
}

func (r *runner) siteOf(node string) string {
	for _, s := range r.seen.Sites {
		if slices.Contains(s.Nodes, node) {
			return s.Name
		}
	}
	return ""
}

// mixer is the node that mixes a room.
func (r *runner) mixer(of string) string {
	for _, known := range r.rooms {
		if known.Name == of {
			return known.mixed
		}
	}
	return ""
}

package conferences

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// A node writes conferences, participants and calls through its journal, so their rows arrive after the callers are in. Commands do not
// wait for them, and reads only briefly. Until then the nodes complete what the database says.

// UnrecordedTimeout is how long an answer of the database waits for the nodes. Without them it stands as it is.
const UnrecordedTimeout = time.Second

// unrecorded finds the conference that the nodes are asked about, if the database has answered with ErrNotFound.
func (h Active) unrecorded(ctx context.Context, answer error, q conference.Query) (conference.Running, bool) {
	if !errors.Is(answer, store.ErrNotFound) {
		return conference.Running{}, false
	}
	return h.atNodes(ctx, q)
}

func (h Active) atNodes(ctx context.Context, q conference.Query) (conference.Running, bool) {
	ctx, cancel := context.WithTimeout(ctx, UnrecordedTimeout)
	defer cancel()
	c, err := h.findRunning(ctx, q)
	return c, err == nil
}

// withUnrecorded adds the conferences that only nodes know to a page of the database's.
func (h Active) withUnrecorded(ctx context.Context, rows []store.Conference, q conference.Query, room string) []store.Conference {
	ctx, cancel := context.WithTimeout(ctx, UnrecordedTimeout)
	defer cancel()
	running, _ := h.runningPage(ctx, q, room)
	exact := slices.ContainsFunc(rows, func(c store.Conference) bool { return c.RoomName == room })
	for _, c := range running {
		if room == "" || !exact || c.Row.RoomName == room {
			rows = append(rows, c.Row)
		}
	}
	return merged(rows, q.Page, func(c store.Conference) store.ConferenceID { return c.ID })
}

// withUnrecordedCallers adds the callers that only nodes know to a page of a conference's participants.
func (h Active) withUnrecordedCallers(ctx context.Context, rows []store.Participant, c conference.Running,
	page store.Page) ([]store.Participant, error) {
	ctx, cancel := context.WithTimeout(ctx, UnrecordedTimeout)
	defer cancel()
	listed := map[store.ParticipantID]bool{}
	for _, p := range rows {
		listed[p.ID] = true
	}
	full := len(rows) == page.Limit
	more, err := h.membersOf(ctx, c, func(id store.ParticipantID) bool {
		return !listed[id] && string(id) > page.After && (!full || id < rows[len(rows)-1].ID)
	})
	more = slices.DeleteFunc(more, func(p store.Participant) bool { return p.CallID == "" }) // an application, which never has a row
	return merged(append(rows, more...), page, func(p store.Participant) store.ParticipantID { return p.ID }), err
}

// merged builds one page from the rows of several. Of duplicate ids it keeps the first.
func merged[T any, ID ~string](rows []T, page store.Page, id func(T) ID) []T {
	slices.SortStableFunc(rows, func(a, b T) int {
		if page.Newest {
			a, b = b, a
		}
		return cmp.Compare(id(a), id(b))
	})
	rows = slices.CompactFunc(rows, func(a, b T) bool { return id(a) == id(b) })
	return rows[:min(len(rows), page.Limit)]
}

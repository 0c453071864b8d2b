package conference

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
)

// Query selects running conferences. An empty field matches all.
type Query struct {
	Scope       store.Scope         `json:"Scope,omitzero"`
	Room        store.RoomID        `json:"Room,omitempty"`
	Conference  store.ConferenceID  `json:"Conference,omitempty"`
	Participant store.ParticipantID `json:"Participant,omitempty"` // a current participant
	Page        store.Page          `json:"Page,omitzero"`         // of conferences, ordered by id
	// Timetable asks for nothing but the timetables of the conferences of Room.
	Timetable bool `json:"Timetable,omitempty"`
	// AdHocOf selects the conferences that were made from live calls, and asks for their Events.
	AdHocOf *AdHocFilter `json:"AdHocOf,omitempty"`
	// ChatAfter asks for the chat messages after a cursor.
	ChatAfter *textlog.Cursor `json:"ChatAfter,omitempty"`
	// SignalsAfter asks for the signals after a cursor.
	SignalsAfter *textlog.Cursor `json:"SignalsAfter,omitempty"`
}

// AdHocFilter narrows a list of ad-hoc conferences. An empty field matches all.
type AdHocFilter struct {
	Owner store.AccountID `json:"Owner,omitempty"`
}

func (f *AdHocFilter) matches(room *Spec) bool {
	return f == nil || room.Opener != "" && (f.Owner == "" || f.Owner == room.AccountID)
}

// One reports whether the query is for a single conference rather than a list.
func (q Query) One() bool { return q.Conference != "" || q.Participant != "" }

// Running is a running conference as its focus reports it, in the form that the store would return.
type Running struct {
	Row   store.Conference `json:"Row"`
	Seats int              `json:"Seats,omitempty"` // occupied seats
	// Events are a snapshot of the roster (roster.Summary), and Speakers are the active speakers. Lists omit both.
	Events   []store.ConferenceEvent `json:"Events,omitempty"`
	Speakers []Speaker               `json:"Speakers,omitempty"`
	// Timetable answers Query.Timetable.
	Timetable roster.Timetable `json:"Timetable,omitzero"`
	// Statuses come with Events.
	Statuses map[store.ParticipantID]Status `json:"Statuses,omitempty"`
	// Chat answers Query.ChatAfter.
	Chat *textlog.Batch `json:"Chat,omitempty"`
	// Signals answers Query.SignalsAfter.
	Signals *textlog.SignalBatch `json:"Signals,omitempty"`
}

// Running answers a query about this node's conferences. A conference that is moving is left for its new focus to report.
func (h *Host) Running(q Query) []Running {
	if q.Timetable {
		return h.timetables(q.Room)
	}
	var found []Running
	for _, c := range h.Conferences() {
		if told, asked := c.running(q); asked {
			found = append(found, told)
		}
	}
	return q.Cut(found)
}

// Hosted returns the record of a running conference of which this node is the focus, unless it is moving away.
func (h *Host) Hosted(s store.Scope, id store.ConferenceID) (row store.Conference, found bool) {
	c, err := h.Conference(id)
	if err != nil {
		return row, false
	}
	told, found := c.running(Query{Scope: s})
	return told.Row, found
}

// running describes the conference, if it matches the query.
func (c *Conference) running(q Query) (told Running, asked bool) {
	if !q.asksFor(*c.row) || !q.AdHocOf.matches(c.room) {
		return told, false
	}
	told.Row = *c.row
	told.Row.StartedAt = asStored(c.row.StartedAt)
	c.mu.Lock()
	if c.roster == nil || c.finished || !c.leaveBy.IsZero() || q.Participant != "" && c.roster.Member(q.Participant) == nil {
		c.mu.Unlock()
		return told, false
	}
	told.Seats = len(c.seats)
	if q.One() || q.AdHocOf != nil {
		told.Events = rows(c.row.ID, 1, c.roster.Summary(c.host.config.Clock.Now().UTC()))
		told.Statuses = statusesOf(c.seats)
	}
	c.mu.Unlock()
	for i := range told.Events {
		told.Events[i].At = asStored(told.Events[i].At)
	}
	if q.One() {
		told.Speakers = c.Speakers()
	}
	if q.ChatAfter != nil {
		told.Chat = new(c.chat.log.After(*q.ChatAfter, textlog.MaxBytes))
	}
	if q.SignalsAfter != nil {
		told.Signals = new(c.chat.signals.After(c.host.config.Clock.Now(), *q.SignalsAfter, nil))
	}
	return told, true
}

// asStored truncates a time to the store's precision.
func asStored(t time.Time) time.Time { return t.Truncate(time.Microsecond) }

func (q Query) asksFor(c store.Conference) bool {
	return q.Scope.Covers(c.CustomerID, c.AccountID) && (q.Room == "" || q.Room == c.RoomID) &&
		(q.Conference == "" || q.Conference == c.ID) && string(c.ID) > q.Page.After
}

// Cut sorts conferences by id, and truncates the list to the query's limit.
func (q Query) Cut(list []Running) []Running {
	slices.SortFunc(list, func(a, b Running) int { return cmp.Compare(a.Row.ID, b.Row.ID) })
	if most := q.Page.Limit; most > 0 && len(list) > most {
		return list[:most]
	}
	return list
}

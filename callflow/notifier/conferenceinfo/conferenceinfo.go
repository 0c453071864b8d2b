package conferenceinfo

import (
	"encoding/xml"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// maxUsers bounds the listed users, earliest first, so that a document fits a UDP datagram. The total count is always included.
const maxUsers = 140

// Conference is the state to report.
type Conference struct {
	ID     store.ConferenceID
	Room   string
	Roster *roster.Roster
	Most   int // participant limit; 0: none
	// Viewer is the participant who has subscribed. It is empty for a SIP user who watches from outside, and sees what guests see.
	Viewer store.ParticipantID
}

// Encoder builds the documents for one subscriber. The zero value starts with the full state.
type Encoder struct {
	Entity  string // the URI that was subscribed to
	version int
	last    *document // nil: the next document has the full state
	of      store.ConferenceID
}

// Skip continues above the versions that another node may have sent, with the full state.
func (t *Encoder) Skip(versions int) {
	if t.version < versions {
		t.version, t.last = versions, nil
	}
}

// Next returns the next document, or nil if c is nil or has not changed. After a reset, the next document has the full state.
func (t *Encoder) Next(c *Conference, reset bool) []byte {
	if reset {
		t.last = nil
	}
	if c == nil {
		return nil
	}
	now := describe(*c)
	if t.of != c.ID {
		t.last, t.of = nil, c.ID
	}
	told := now
	if t.last != nil {
		if told = now.since(t.last); told == nil {
			return nil
		}
	}
	t.version++
	t.last = now
	out := *told
	out.Entity, out.Version = t.Entity, t.version
	text, err := xml.Marshal(out)
	if err != nil { // a document always encodes
		panic(err)
	}
	return append([]byte(xml.Header), text...)
}

type document struct {
	XMLName     xml.Name     `xml:"urn:ietf:params:xml:ns:conference-info conference-info"`
	Entity      string       `xml:"entity,attr"`
	State       string       `xml:"state,attr"`
	Version     int          `xml:"version,attr"`
	Description *description `xml:"conference-description,omitempty"`
	Conference  *state       `xml:"conference-state,omitempty"`
	Users       *users       `xml:"users,omitempty"`
}

type description struct {
	Text string `xml:"display-text"`
	Most int    `xml:"maximum-user-count,omitempty"`
}

type state struct {
	Count  int  `xml:"user-count"`
	Active bool `xml:"active"`
	Locked bool `xml:"locked"`
}

type users struct {
	State string `xml:"state,attr"`
	List  []user `xml:"user"`
}

type user struct {
	Entity   string    `xml:"entity,attr"`
	State    string    `xml:"state,attr"`
	Text     string    `xml:"display-text,omitempty"`
	Roles    *roles    `xml:"roles,omitempty"`
	Endpoint *endpoint `xml:"endpoint,omitempty"`
}

type roles struct {
	Entry string `xml:"entry"`
}

type endpoint struct {
	Entity string `xml:"entity,attr"`
	Status string `xml:"status"`
	When   string `xml:"joining-info>when"`
	Media  media  `xml:"media"`
}

type media struct {
	ID     string `xml:"id,attr"`
	Type   string `xml:"type"`
	Status string `xml:"status"`
}

const full, partial, deleted = "full", "partial", "deleted"

// describe builds the full document.
func describe(c Conference) *document {
	d := &document{State: full, Description: &description{c.Room, c.Most}, Users: &users{State: full},
		Conference: &state{Count: c.Roster.Present(), Active: c.Roster.Open(), Locked: c.Roster.Locked()}}
	sees, members := roster.SeesMasked, c.Roster.Members()
	if c.Viewer != "" {
		sees = c.Roster.Visibility(c.Viewer)
	}
	if sees == roster.SeesNobody {
		members = slices.DeleteFunc(slices.Clone(members), func(m *roster.Member) bool { return m.ID != c.Viewer })
		d.Conference.Count = len(members)
	} else if sees == roster.SeesMasked {
		var room roster.Group
		if viewer := c.Roster.Member(c.Viewer); viewer != nil {
			room = viewer.Group
		}
		members = slices.DeleteFunc(slices.Clone(members), func(m *roster.Member) bool { return !m.VisibleIn(room) })
		d.Conference.Count = len(members)
	}
	if sees != roster.SeesNumbers && c.Roster.NamedAfterCaller() {
		d.Description.Text = roster.MaskNumbers(c.Room)
	}
	for _, m := range members[:min(len(members), maxUsers)] {
		u := userOf(c.Roster, m)
		if sees != roster.SeesNumbers && m.ID != c.Viewer {
			u.Text = roster.MaskNumbers(u.Text)
		}
		d.Users.List = append(d.Users.List, u)
	}
	return d
}

// URI identifies a participant without its number, which may be withheld.
func URI(id store.ParticipantID) string { return "sip:" + string(id) + "@participant.invalid" }

func userOf(r *roster.Roster, m *roster.Member) user {
	joined := m.FirstJoinedAt().UTC().Format(time.RFC3339)
	e := endpoint{Entity: URI(m.ID), Status: "connected", When: joined, Media: media{"1", "audio", "sendrecv"}}
	switch mode := r.Mode(m.ID); {
	case m.OnHold:
		e.Status, e.Media.Status = "on-hold", "inactive"
	case m.MutedByModerator:
		e.Status, e.Media.Status = "muted-via-focus", "recvonly"
	case !mode.Hears:
		e.Status, e.Media.Status = "pending", "inactive" // it waits for the moderator
	case !mode.Speaks:
		e.Media.Status = "recvonly"
	}
	return user{Entity: URI(m.ID), State: full, Text: m.Caller, Roles: &roles{string(m.Role)}, Endpoint: &e}
}

// since returns the changes since another document, or nil if there are none.
func (d *document) since(before *document) *document {
	change := &document{State: partial}
	if *d.Conference != *before.Conference {
		change.Conference = d.Conference
	}
	if *d.Description != *before.Description {
		change.Description = d.Description
	}
	var list []user
	for _, u := range d.Users.List {
		if i := before.Users.find(u.Entity); i < 0 || !before.Users.List[i].same(u) {
			list = append(list, u)
		}
	}
	for _, u := range before.Users.List {
		if d.Users.find(u.Entity) < 0 {
			list = append(list, user{Entity: u.Entity, State: deleted})
		}
	}
	if list != nil {
		change.Users = &users{State: partial, List: list}
	}
	if change.Conference == nil && change.Description == nil && change.Users == nil {
		return nil
	}
	return change
}

func (u *users) find(entity string) int {
	return slices.IndexFunc(u.List, func(o user) bool { return o.Entity == entity })
}

func (u user) same(o user) bool {
	return u.Text == o.Text && *u.Roles == *o.Roles && *u.Endpoint == *o.Endpoint
}

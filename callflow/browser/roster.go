package browser

import (
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// maxListed participants are listed by name, in the order in which they joined. So are as many raised hands, and as many
// guests in the lobby. Later moderators are listed too, so that guests can write to them.
const maxListed = 200

// rosterView is a conference as a page shows it.
type rosterView struct {
	people   []person
	banned   []bannedPerson
	count    int // in the viewer's room
	speaking []store.ParticipantID
}

type person struct {
	ID       store.ParticipantID `json:"id"`
	Name     string              `json:"name"`
	Host     bool                `json:"host,omitempty"`
	Muted    bool                `json:"muted,omitempty"`
	Hand     bool                `json:"hand,omitempty"`
	Turn     int                 `json:"turn,omitempty"`     // of its hand in its room, from 1
	Silenced bool                `json:"silenced,omitempty"` // muted by a moderator
	Listener bool                `json:"listener,omitempty"`
	InLobby  bool                `json:"inLobby,omitempty"`
	placement
	conference.Status
}

// viewpoint is what a view depends on.
type viewpoint struct {
	sees roster.Visibility
	room roster.Group
}

// rosterViews makes each view of a roster once, for all pages that need it. Any goroutine may use it.
type rosterViews struct {
	speakers []conference.Speaker
	statuses map[store.ParticipantID]conference.Status

	mu    sync.Mutex
	views map[viewpoint]rosterView
}

func (v *rosterViews) of(r *roster.Roster, from viewpoint) rosterView {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.views == nil {
		v.views = map[viewpoint]rosterView{}
	}
	if _, made := v.views[from]; !made && from.sees != roster.SeesNobody {
		v.views[from] = v.build(r, from)
	}
	return v.views[from]
}

// build returns what a page shows of a conference. Moderators see the members of all rooms, and guests those of their own.
func (v *rosterViews) build(r *roster.Roster, from viewpoint) (view rosterView) {
	var lobby []person
	turns := turnsOf(r)
	for _, m := range r.Members() {
		list := &view.people
		switch {
		case from.sees == roster.SeesMasked && !m.VisibleIn(from.room):
			continue
		case m.InLobby:
			list = &lobby
		case m.VisibleIn(from.room):
			view.count++
		}
		if len(*list) < maxListed || turns[m.ID] > 0 || m.Moderates() && len(*list) < 2*maxListed {
			p := personOf(m, from.sees)
			p.Turn, p.Status = turns[m.ID], v.statuses[m.ID]
			*list = append(*list, p)
		}
	}
	view.people = append(view.people, lobby...)
	view.banned = bannedIn(r, from.sees)
	for _, s := range v.speakers {
		mode := r.Mode(s.Participant)
		if s.Talking && mode.Speaks && mode.Whisper.To == "" && mode.Interprets == "" && r.Member(s.Participant).VisibleIn(from.room) {
			view.speaking = append(view.speaking, s.Participant)
		}
	}
	slices.Sort(view.speaking)
	return view
}

// turnsOf numbers the first maxListed raised hands of the conference, separately for each room.
func turnsOf(r *roster.Roster) map[store.ParticipantID]int {
	turns, raised := map[store.ParticipantID]int{}, map[roster.Group]int{}
	queue := roster.RaisedHands(r.Members())
	for _, m := range queue[:min(len(queue), maxListed)] {
		raised[m.Group]++
		turns[m.ID] = raised[m.Group]
	}
	return turns
}

func personOf(m *roster.Member, sees roster.Visibility) person {
	p := person{
		ID: m.ID, Name: m.Caller, Host: m.Moderates(), Muted: m.Muted || m.MutedByModerator, Hand: m.HandRaised,
		Silenced: m.MutedByModerator, Listener: m.Role == store.RoleListenOnly, InLobby: m.InLobby, placement: placementOf(m.Placement),
	}
	if sees == roster.SeesMasked {
		p.Name = roster.MaskNumbers(p.Name)
	}
	if !m.Interprets {
		p.Language = "" // what others listen to is their own business
	}
	return p
}

package browser

import (
	"slices"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// maxListed participants are listed by name, in the order in which they joined, and as many guests in the lobby.
const maxListed = 200

// rosterView is a conference as a page shows it.
type rosterView struct {
	people   []person
	count    int
	speaking []store.ParticipantID
}

type person struct {
	ID       store.ParticipantID `json:"id"`
	Name     string              `json:"name"`
	Host     bool                `json:"host,omitempty"`
	Muted    bool                `json:"muted,omitempty"`
	Hand     bool                `json:"hand,omitempty"`
	Silenced bool                `json:"silenced,omitempty"` // muted by a moderator
	Listener bool                `json:"listener,omitempty"`
	InLobby  bool                `json:"inLobby,omitempty"`
}

// viewsOf returns what moderators and guests see of a conference.
func viewsOf(r *roster.Roster, speakers []conference.Speaker) map[roster.Visibility]rosterView {
	var present, lobby []person
	for _, m := range r.Members() {
		list := &present
		if m.InLobby {
			list = &lobby
		}
		if len(*list) < maxListed {
			*list = append(*list, person{
				ID: m.ID, Name: m.Caller, Host: m.Moderates(), Muted: m.Muted || m.MutedByModerator, Hand: m.HandRaised,
				Silenced: m.MutedByModerator, Listener: m.Role == store.RoleListenOnly, InLobby: m.InLobby,
			})
		}
	}
	var speaking []store.ParticipantID
	for _, speaker := range speakers {
		if mode := r.Mode(speaker.Participant); speaker.Talking && mode.Speaks && mode.Aside.To == "" { // a whisper is private
			speaking = append(speaking, speaker.Participant)
		}
	}
	slices.Sort(speaking)
	masked := slices.Clone(present)
	for i, p := range masked {
		masked[i].Name = roster.MaskNumbers(p.Name)
	}
	return map[roster.Visibility]rosterView{
		roster.SeesNumbers: {append(present, lobby...), r.Present(), speaking},
		roster.SeesMasked:  {masked, r.Present(), speaking},
	}
}

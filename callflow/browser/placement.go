package browser

import (
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
)

// placement is a participant's breakout room and language channel, as a page shows them.
type placement struct {
	BreakoutRoom roster.Group `json:"breakoutRoom,omitempty"`
	Broadcasts   bool         `json:"broadcasts,omitempty"`
	NeedsHelp    bool         `json:"needsHelp,omitempty"`
	Language     string       `json:"language,omitempty"`
	Interprets   bool         `json:"interprets,omitempty"`
}

func placementOf(p roster.Placement) placement {
	return placement{p.Group, p.Broadcasts, p.NeedsHelp, p.Language, p.Interprets}
}

// placementVerbs are the requests about breakout rooms and language channels. The roster authorizes them.
var placementVerbs = map[string]conference.Verb{
	"breakout":  conference.OpenBreakout,
	"recall":    conference.CloseBreakout,
	"move":      conference.MoveTo,
	"broadcast": conference.Broadcast,
	"help":      conference.AskForHelp,
	"language":  conference.SetLanguage,
}

func (p *page) place(r request) error {
	k := conference.Command{Verb: placementVerbs[r.Do], Participant: r.ID, On: r.On, Group: roster.Group(r.Room), Language: r.Language}
	if k.Verb == conference.OpenBreakout {
		k.Breakout = roster.BreakoutPlan{Groups: r.Rooms, Distribute: r.Distribute}
		if r.Minutes != nil {
			k.Breakout.Timer = new(time.Duration(*r.Minutes) * time.Minute)
		}
	}
	if r.Room < 0 || r.Room > roster.MaxGroups || k.Verb == conference.OpenBreakout && !k.Breakout.Valid() {
		return errInvalid
	}
	return p.submit(r, k)
}

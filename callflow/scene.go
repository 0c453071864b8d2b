package callflow

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/turn"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// The page is told by INFO who is in its conference and who speaks, and says by INFO what its user wants. A node asks a conference
// once for all its browsers there.

const (
	sceneType = "application/conclave-scene+json"
	// scenePause is the time between two looks: who speaks has to be seen while they do.
	scenePause = 300 * time.Millisecond
	// maxShown people are told of by name, those who have been in for longest.
	maxShown = 200
)

// scene is a conference as a page shows it.
type scene struct {
	people   []person
	count    int
	speaking []store.ParticipantID
}

// stageView is a conference as one look has found it, for all browsers in it.
type stageView struct {
	roster *roster.Roster
	scenes map[roster.Visibility]scene
}

// sceneFor is what a participant may see.
func (v *stageView) sceneFor(viewer store.ParticipantID) scene {
	return v.scenes[v.roster.Visibility(viewer)]
}

type person struct {
	ID    store.ParticipantID `json:"id"`
	Name  string              `json:"name"`
	Host  bool                `json:"host,omitempty"`
	Muted bool                `json:"muted,omitempty"`
	Hand  bool                `json:"hand,omitempty"`
}

// self is what the page knows of its own caller.
type self struct {
	Call      store.CallID        `json:"call"`
	Room      string              `json:"room"`
	ID        store.ParticipantID `json:"id,omitempty"` // empty: it is not in
	Muted     bool                `json:"muted,omitempty"`
	Silenced  bool                `json:"silenced,omitempty"` // it cannot unmute itself
	Asked     bool                `json:"asked,omitempty"`    // to unmute itself
	Hand      bool                `json:"hand,omitempty"`
	Waits     bool                `json:"waits,omitempty"` // for the host
	Recording bool                `json:"recording,omitempty"`
}

// news is the body of an INFO. People are left out while they stay as they were.
type news struct {
	Self     self                  `json:"self"`
	People   []person              `json:"people,omitempty"`
	Count    int                   `json:"count"`
	Speaking []store.ParticipantID `json:"speaking,omitempty"`
	TURN     *turn.Access          `json:"turn,omitempty"` // in the first one
}

// shown is what a call has of it.
type shown struct {
	showing bool // the page is being told
	showAt  time.Time
	last    lastShown
}

type lastShown struct {
	self  self
	scene scene
}

// showDue is when the page is to be told next; zero: it is not.
func (c *call) showDue() time.Time {
	if c.browser == nil || c.browser.showing || c.phase >= leaving {
		return time.Time{}
	}
	if c.browser.showAt.IsZero() {
		return c.now()
	}
	return c.browser.showAt
}

// show tells the page what has changed, if that is due.
func (c *call) show(now time.Time) {
	if due := c.showDue(); due.IsZero() || now.Before(due) && !c.browser.showAt.IsZero() {
		return
	}
	b, dialog := c.browser, c.leg.Dialog()
	b.showing, b.showAt = true, now.Add(scenePause)
	last, next, at := b.last, lastShown{c.self(), b.last.scene}, stage{c.room.ID, c.where}
	c.engine.inform(func(ctx context.Context) {
		if s, seen := c.engine.sceneAt(ctx, at, next.self.ID); seen {
			next.scene = s
		}
		if body := next.since(last, c.engine.config.TURN.For(string(next.self.Call), now)); body != nil && dialog.Inform(ctx, sceneType, body) != nil {
			next = last
		}
		c.leg.Do(func() {
			if b.showing = false; dialog == c.leg.Dialog() {
				b.last = next
			}
		})
	})
}

func (c *call) self() self {
	s := self{Call: c.row.ID, Room: c.room.Name}
	if has := c.latest(); c.phase == inConference && c.stay != nil {
		s.ID, s.Muted, s.Asked, s.Hand = c.stay.Participant.ID, has.Muted, has.UnmuteRequested, has.HandRaised
		s.Silenced, s.Waits, s.Recording = has.MutedByModerator || has.Role == store.RoleListenOnly, waits(has) != 0, has.Recording.On()
	}
	return s
}

// since is what a page is told that knows something older; nil: nothing has changed.
func (now lastShown) since(before lastShown, relay *turn.Access) []byte {
	n := news{Self: now.self, Count: now.scene.count, Speaking: now.scene.speaking}
	if before.self.Call == "" {
		n.TURN = relay
	}
	if !slices.Equal(now.scene.people, before.scene.people) {
		n.People = now.scene.people
	} else if now.self == before.self && n.Count == before.scene.count && slices.Equal(n.Speaking, before.scene.speaking) {
		return nil
	}
	body, _ := json.Marshal(n) // nothing in it can fail
	return body
}

// stage is one conference of a room.
type stage struct {
	room  store.RoomID
	where sites.Assignment
}

// scenes are those that were looked at a moment ago.
type scenes struct {
	mu    sync.Mutex
	looks map[stage]*look
	swept time.Time
}

// look is one question to a conference.
type look struct {
	at   time.Time
	once sync.Once
	view *stageView // nil: the conference cannot be seen
}

// sceneAt is the conference that a participant is in; false: it cannot be seen now.
func (e *Engine) sceneAt(ctx context.Context, at stage, of store.ParticipantID) (scene, bool) {
	if of == "" {
		return scene{}, false
	}
	l := e.scenes.recent(at, e.config.Clock.Now())
	l.once.Do(func() {
		if found := e.running(ctx, at.where.Focus, conference.Question{Participant: of}); len(found) == 1 {
			l.view = viewOf(found[0])
		}
	})
	if l.view == nil {
		return scene{}, false
	}
	return l.view.sceneFor(of), true
}

// recent is a look that is new enough, or has yet to be taken.
func (s *scenes) recent(at stage, now time.Time) *look {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := func(_ stage, l *look) bool { return now.Sub(l.at) >= scenePause }
	if now.Sub(s.swept) > time.Second {
		s.swept = now
		maps.DeleteFunc(s.looks, old)
	}
	if l := s.looks[at]; l == nil || old(at, l) {
		if s.looks == nil {
			s.looks = map[stage]*look{}
		}
		s.looks[at] = &look{at: now}
	}
	return s.looks[at]
}

// viewOf returns nil if the history cannot be read.
func viewOf(told conference.Running) *stageView {
	events, err := conference.History(told.Events)
	if err != nil {
		return nil
	}
	r := roster.Replay(events)
	s := scene{count: r.Len()}
	for i, m := range r.Members() {
		if i < maxShown {
			s.people = append(s.people, person{m.ID, m.Caller, m.Moderates(), m.Muted || m.MutedByModerator, m.HandRaised})
		}
	}
	for _, speaker := range told.Speakers {
		// That somebody talks aside is not for all to see.
		if m := r.Member(speaker.Participant); speaker.Talking && m != nil && m.Aside.To == "" {
			s.speaking = append(s.speaking, m.ID)
		}
	}
	slices.Sort(s.speaking)
	masked := scene{slices.Clone(s.people), s.count, s.speaking}
	for i, p := range masked.people {
		masked.people[i].Name = roster.MaskNumbers(p.Name)
	}
	return &stageView{r, map[roster.Visibility]scene{roster.SeesNumbers: s, roster.SeesMasked: masked}}
}

// wishes are what a page may ask for.
var wishes = map[string]conference.Command{
	"mute": {Verb: conference.Mute, On: true}, "unmute": {Verb: conference.Mute},
	"raise-hand": {Verb: conference.RaiseHand, On: true}, "lower-hand": {Verb: conference.RaiseHand},
}

// Wished does what the page asks for. On the way into a conference it does nothing, and the page sees that.
func (c *call) Wished(what string) {
	k, known := wishes[what]
	if !known || c.browser == nil || c.phase != inConference {
		return
	}
	k.Participant = c.stay.Participant.ID
	k.By = conference.By{Participant: k.Participant}
	if c.mixed != nil {
		c.mixed.Order(k)
	} else if l, relayed := c.seat.(*focusLeg); relayed {
		l.ask("a command", func(ctx context.Context, f Foci) error { return f.Command(ctx, l.node, l.participant, k) })
	}
}

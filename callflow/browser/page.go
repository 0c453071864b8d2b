package browser

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/browser/pagevideo"
	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/captions"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
)

const (
	updateType = "application/conclave-scene+json"
	// updateInterval is short enough to show who speaks while they do.
	updateInterval = 300 * time.Millisecond
	// grantInterval is how often a page gets new TURN credentials, so that it can reconnect after their expiry or a key rotation.
	grantInterval = 5 * time.Minute
)

// Saved is a page's share of its call's checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Browser   *Identity `json:"Browser,omitempty"`
	ChatSince time.Time `json:"ChatSince,omitzero"`
	ChatRoom  RoomEntry `json:"ChatRoom,omitzero"`
	// UnloadedAfter is the time from the answer until the page unloaded, or 0. The clocks of two nodes may differ.
	UnloadedAfter time.Duration `json:"UnloadedAfter,omitempty"`
	// NoMediaPath is saved by pathWatch, also for the calls of other pages.
	NoMediaPath bool `json:"NoMediaPath,omitempty"`
}

// Identity is what admission has established about a page.
type Identity struct {
	Seat string     `json:"Seat"` // the hash of its secret
	Role store.Role `json:"Role"`
}

// page is the call.Part and the call.Recovery of a call from the join page.
type page struct {
	call.NopPart
	service    *Service
	call       *call.Call
	identity   Identity // constant
	reconnects chan reconnect

	latestReconnect atomic.Pointer[attempt]
	dialogReplaced  context.Context // is done when the page reconnects
	cancelDialog    context.CancelFunc
	unloadedAt      time.Time // zero while the page is loaded

	meeting   *meeting  // nil until the caller has joined
	chatSince time.Time // when it was let in; zero while it waits
	entered   RoomEntry
	files     shownFiles
	commands  commandQueue
	status    statusReporter
	results   results
	receipts  receipts
	receiver  string // constant; see self.Receiver

	deliveries []*delivery

	updating bool
	updateAt time.Time
	sent     pageState
}

// pageState is everything that a page shows.
type pageState struct {
	self   self
	roster rosterView
	read   position

	grantedAt time.Time // when it got its TURN credentials
}

// self is the page's own participant.
type self struct {
	Call      store.CallID        `json:"call"`
	Room      string              `json:"room"`
	ID        store.ParticipantID `json:"id,omitempty"` // empty outside the conference
	Muted     bool                `json:"muted,omitempty"`
	Silenced  bool                `json:"silenced,omitempty"` // it cannot unmute itself
	Listener  bool                `json:"listener,omitempty"` // by its role, so it is not seen either
	Whispers  bool                `json:"whispers,omitempty"` // to one participant
	Asked     bool                `json:"asked,omitempty"`    // to unmute itself
	Hand      bool                `json:"hand,omitempty"`
	Waits     bool                `json:"waits,omitempty"` // for the moderator
	Recording bool                `json:"recording,omitempty"`
	Moderator bool                `json:"moderator,omitempty"`
	Locked    bool                `json:"locked,omitempty"`
	AllMuted  bool                `json:"allMuted,omitempty"`
	Lobby     bool                `json:"lobby,omitempty"` // the lobby is on
	InLobby   bool                `json:"inLobby,omitempty"`
	AnswerBy  time.Time           `json:"answerBy,omitzero"` // it is alone, and is asked whether to stay
	chatting
	placement
	captioning
	scheduledEnd
	moderation

	SharingRestricted bool `json:"sharingRestricted,omitempty"` // only moderators may share a screen

	// Receiver identifies the page's receipts, and changes with a failover. Nodes that acknowledge no requests leave it out.
	Receiver string `json:"receiver,omitempty"`

	Rooms     roster.Group `json:"rooms,omitempty"` // the number of open ones
	ClosesAt  time.Time    `json:"closesAt,omitzero"`
	Languages string       `json:"languages,omitempty"` // the channels, separated by commas
}

// moderation is the part of self that only moderators have.
type moderation struct {
	CanRecord bool `json:"canRecord,omitempty"`
	CanCall   bool `json:"canCall,omitempty"`
	CanSplit  bool `json:"canSplit,omitempty"` // into breakout rooms
	// CanRestrict is set if all nodes enforce bans and restricted screen sharing.
	CanRestrict bool `json:"canRestrict,omitempty"`
	// LastModerator is set if the conference would end for others when this participant leaves.
	LastModerator bool `json:"lastModerator,omitempty"`
}

// update is the body of an INFO to the page.
type update struct {
	Self     self                  `json:"self"`
	People   []person              `json:"people,omitempty"` // left out if unchanged
	Banned   []bannedPerson        `json:"banned,omitempty"` // with People
	Count    int                   `json:"count"`
	Now      time.Time             `json:"now,omitzero"` // at first and with deadlines, because the browser's clock may be wrong
	Speaking []store.ParticipantID `json:"speaking,omitempty"`
	Standby  []string              `json:"standby,omitempty"` // in the first update; see Config.StandbySockets
	Migrate  bool                  `json:"migrate,omitempty"` // the page is to reconnect at the standby site now
	Chat     []signedMessage       `json:"chat,omitempty"`    // repeated after a reconnect or a move
	Signals  []textlog.Signal      `json:"signals,omitempty"`
	Results  []result              `json:"results,omitempty"`
	turn.Grant
}

func (s *Service) attach(c *call.Call, id Identity) *page {
	p := &page{service: s, call: c, identity: id, reconnects: make(chan reconnect, 1), receiver: rand.Text(), updateAt: c.Now()}
	p.dialogReplaced, p.cancelDialog = context.WithCancel(context.Background())
	c.Attach(p)
	if s.config.Video != nil {
		pagevideo.Attach(c, s.config.Video, func() bool { return lacksPath(c) })
	}
	c.Party.Role, c.Failover.Recovery = id.Role, p
	return p
}

// Restore recreates the page of a call that fails over, if it had one.
func (s *Service) Restore(c *call.Call, cp *call.Checkpoint) error {
	var saved Saved
	err := cp.Decode(&saved)
	if err == nil && saved.NoMediaPath && c.Now().Sub(c.AnsweredAt()) < store.MediaPathTimeout { // an older call has found one since
		WatchMediaPath(c)
	}
	if err == nil && saved.Browser != nil {
		p := s.attach(c, *saved.Browser)
		p.chatSince, p.entered = saved.ChatSince, saved.ChatRoom
		if saved.UnloadedAfter > 0 {
			p.unloadedAt = c.AnsweredAt().Add(saved.UnloadedAfter)
		}
	}
	return err
}

func (p *page) Save() any {
	saved := Saved{Browser: &p.identity, ChatSince: p.chatSince, ChatRoom: p.entered}
	if p.unloaded() {
		saved.UnloadedAfter = p.unloadedAt.Sub(p.call.AnsweredAt())
	}
	return saved
}

func (p *page) Due() time.Time {
	if p.updating {
		return time.Time{}
	}
	return p.updateAt
}

func (p *page) Handle(e call.Event) bool {
	switch e := e.(type) {
	case call.Tick:
		if !p.updating && !e.Now.Before(p.updateAt) {
			p.update(e.Now)
		}
		p.status.tick(p, e.Now)
		p.deliver(e.Now)
		p.sendCommands()
		p.hangUpIfUnloaded(reloadTimeout)
	case call.MediaTimeout:
		p.hangUpIfUnloaded(0)
	case call.Ending:
		e.UnloadedAt, e.LastMedia = p.unloadedAt, p.call.Leg.Presence().LastMedia()
	case call.Info:
		p.receive(e.Body)
	case member.Joined:
		p.status.sent = nil
		p.follow(member.Of(p.call))
		p.followCaptions()
	case member.Changed:
		p.trackWaiting(e.State)
		p.trackRoom(e.State)
		p.followCaptions()
	case call.Closing:
		if p.meeting != nil {
			p.service.meetings.leave(p.meeting)
		}
	case call.Migrating:
		return p.migrate()
	case call.Abandoned: // makes the page reconnect
		p.call.Leg.Dialog().Disconnect()
	}
	return false
}

// follow turns to the conference that the caller has joined or moved to.
func (p *page) follow(m *member.Member) {
	previous := p.meeting
	p.meeting, p.sent.read = p.service.meetings.join(m.Conference(), m.Assignment().Focus, m.Room().CustomerID, m.Room().ID), position{}
	if previous == nil {
		return
	}
	if previous != p.meeting {
		p.restoreChat(previous)
	}
	p.service.meetings.leave(previous)
}

// update sends the page what has changed. It does not wait.
func (p *page) update(now time.Time) {
	c, dialog, meeting := p.call, p.call.Leg.Dialog(), p.meeting
	p.updating, p.updateAt = true, now.Add(updateInterval)
	sent, next, inform := p.sent, p.sent, p.informer()
	next.self = selfOf(c, member.Of(c))
	next.self.CanRestrict = next.self.Moderator && p.service.config.Focus.RestrictsGuests()
	next.self.CanCaption = next.self.CanCaption && p.service.config.Captions.Offered()
	next.self.chatting = sent.self.chatting // messages are queued while the focus is being replaced
	next.self.Languages, next.self.LastModerator = sent.self.Languages, sent.self.LastModerator
	next.self.Receiver = p.receiver
	needsModerator := member.Of(c).Room().Moderated && member.Of(c).Policy().Keys == conference.KeysMenu
	user, readsChat := turn.User{Customer: c.Row.CustomerID, Caller: string(c.Row.ID)}, !lacksPath(c)
	signer := p.historySigner()
	reader := reader{id: next.self.ID, since: p.chatSince, entered: p.entered, history: member.Of(c).Room().ChatHistory}
	c.Node.Tasks.Notify(func(ctx context.Context) {
		var chat []textlog.Message
		var signals []textlog.Signal
		if q := p.service.poll(ctx, meeting, next.self.ID); q != nil {
			sees := q.roster.Visibility(next.self.ID)
			room := q.roster.Member(next.self.ID).Group
			reader.sees, reader.room = sees, q.roster.Breakout().ID(room)
			if readsChat {
				chat, signals = reader.read(meeting, &next.read, now)
			}
			next.roster = q.views.of(q.roster, viewpoint{sees, room})
			next.self.Languages = strings.Join(q.roster.Languages(), ",")
			next.self.chatting = reader.chatting(q)
			p.files.add(chat)
			next.self.LastModerator = needsModerator && next.self.Moderator && q.roster.Moderators() == 1 && len(q.roster.Members()) > 1
		}
		u, changed := next.since(sent)
		if servers := p.service.config.TURN; servers != nil && now.Sub(sent.grantedAt) > grantInterval {
			u.Grant, next.grantedAt, changed = servers.For(user, now), now, true
		}
		if sent.self.Call == "" {
			u.Standby, u.Now = p.service.config.StandbySockets, now.UTC()
		}
		if !u.Self.ClosesAt.IsZero() || !u.Self.AnswerBy.IsZero() || !u.Self.EndsAt.IsZero() {
			u.Now = now.UTC()
		}
		u.Chat, u.Signals, u.Results = signer.sign(chat), signals, p.results.peek()
		if changed || len(u.Chat)+len(u.Signals)+len(u.Results) > 0 {
			body, _ := json.Marshal(u) // cannot fail for these types
			if inform(ctx, updateType, body) == nil {
				p.results.drop(len(u.Results))
			} else {
				next = sent
			}
		}
		c.Do(func() {
			if meeting != p.meeting {
				next.read = position{}
			}
			p.updating = false
			if dialog == c.Leg.Dialog() {
				p.sent = next
			}
		})
	})
}

func selfOf(c *call.Call, m *member.Member) self {
	s := self{Call: c.Row.ID, Room: m.Room().Name, ID: m.Participant()}
	if s.ID == "" {
		return s
	}
	st := m.Latest()
	s.Muted, s.Asked, s.Hand = st.Muted, st.UnmuteRequested, st.HandRaised
	s.Listener, s.Whispers = st.Role == store.RoleListenOnly, st.Whisper.To != ""
	s.Silenced, s.Recording = st.MutedByModerator || s.Listener, st.Recording.On()
	s.Moderator, s.Locked, s.AllMuted = st.Role == store.RoleModerator, st.Locked, st.AllMuted
	s.Waits, s.Lobby, s.InLobby = !st.Open && !s.Moderator, st.Lobby.On, st.InLobby
	s.SharingRestricted = st.Sharing.Restricted
	s.CanRecord = s.Moderator && m.Room().Recording.Mode == store.RecordOnDemand
	s.Captions, s.CanCaption = st.Captions != nil, s.Moderator && m.Room().Captions == store.CaptionsOnDemand
	s.Uncaptioned = captions.Refused(c)
	s.scheduledEnd = scheduledEndOf(m, st)
	s.AnswerBy = st.AnswerBy
	s.CanCall = s.Moderator && m.Policy().ConfirmsDialOut
	s.CanSplit = s.Moderator && m.Policy().Keys == conference.KeysMenu
	s.placement, s.Rooms, s.ClosesAt = placementOf(st.Placement), st.Breakout.Groups, st.Breakout.ClosesAt()
	return s
}

// since returns the update for a page that has an older state.
func (s pageState) since(old pageState) (u update, changed bool) {
	u = update{Self: s.self, Count: s.roster.count, Speaking: s.roster.speaking}
	if !slices.Equal(s.roster.people, old.roster.people) || !slices.Equal(s.roster.banned, old.roster.banned) {
		u.People, u.Banned = s.roster.people, s.roster.banned
		return u, true
	}
	return u, s.self != old.self || u.Count != old.roster.count || !slices.Equal(u.Speaking, old.roster.speaking)
}

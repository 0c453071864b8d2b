package conference

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
)

// Branch is one node's part of a conference: the callers that the node mixes. It applies the focus's events to its own copy of
// the roster, which determines what each caller hears.
//
// When the conference moves to another focus, the branch stays and follows the new conference. Callers rejoin one by one. Until
// all have, and for a while longer, the branch also uses the roster of the previous conference, so the move is inaudible.
type Branch struct {
	host     *Host
	announce announcer
	keys     map[string]store.Action
	mixer    *mixer.Mixer

	mu             sync.Mutex
	room           *Spec // shared; read-only
	policy         Policy
	formerIDs      formerIDs // nil unless it was promoted
	views          []*view   // the current conference last, after those that its callers come from
	callers        map[store.ParticipantID]*Caller
	remoteSpeakers map[store.ParticipantID]remoteSpeaker
	lines          []*link.Link                        // media links to the other mixing nodes
	names          map[store.ParticipantID]mixer.Sound // recorded names; others are announced by a tone
	segment        *recording.Segment                  // of the running recording, or nil
	recent         *recent                             // audio of a recording that another node writes, or nil
	early          earlyMedia                          // of the call that its callers wait for
	video          *sfu.Room                           // nil until a caller or a recording needs it
	routing        routing
	uses           int // callers, and conferences of this node

	playsHoldMusic bool                       // see chooseMusic
	helpAnnounced  map[roster.Group]time.Time // see announceHelp
	version        uint32                     // counts the changes of who hears whom
}

// view is a branch's copy of one conference's state.
type view struct {
	focus     store.Place
	roster    *roster.Roster
	leaving   bool  // the conference is moving to another node
	homeward  bool  // it is merging into its room's main conference
	unwatched bool  // see Update
	next      *Spec // where a bridge's remaining party goes, or nil
	failure   roster.TransferFailure
	transfer  *Attempt
	parties   intern.Value[roster.Parties]
	partners  intern.Value[roster.Parties] // see Conference.partners
	heard     int64                        // the number of the last event, if another node is the focus
	keyed     int64                        // the number of the last DTMF digit passed in a bridge
	over      time.Time                    // when another conference replaced it, or zero
	followed  time.Time                    // since when this node follows it, if another node is the focus
	continues bool                         // its merge was called off
}

// branchUpdate is a roster update as a branch receives it.
type branchUpdate struct {
	events   []roster.Event
	leaving  bool
	homeward bool
	next     *Spec
	failure  roster.TransferFailure
	transfer *Attempt
	parties  roster.Parties
	partners roster.Parties
}

func newView(focus store.Place) *view { return &view{focus: focus, roster: roster.Replay(nil)} }

func newBranch(h *Host, room *Spec, language string, v *view) *Branch {
	return &Branch{host: h, room: room, policy: PolicyOf(*room), keys: keysOfRoom(*room), views: []*view{v}, uses: 1,
		announce: announcer{library: h.config.Prompts.For("", string(room.CustomerID)), language: cmp.Or(room.Language, language)},
		callers:  map[store.ParticipantID]*Caller{}, remoteSpeakers: map[store.ParticipantID]remoteSpeaker{},
		names: map[store.ParticipantID]mixer.Sound{}}
}

// open starts the mixer.
func (b *Branch) open() {
	mixing := b.host.config.Mixing
	mixing.Logger = b.host.config.Logger
	b.mu.Lock()
	mixing.Music = b.waitingSound()
	b.mixer = mixer.New(mixing)
	b.mu.Unlock()
	b.host.config.Engine.Add(b.mixer)
}

// waitingSound returns the sound for callers who wait or are alone, or nil for silence.
func (b *Branch) waitingSound() mixer.Sound {
	switch {
	case !b.room.Music:
		return nil
	case b.policy.Ringback:
		return b.announce.say(prompt.ToneRings)[0]
	}
	return MusicOf(b.room, b.announce.library)
}

// chooseMusic has the mixer play music on hold in place of ringback while a party of a bridge is left on hold. The lock is held.
func (b *Branch) chooseMusic() {
	if !b.policy.TwoParty {
		return
	}
	onHold := false
	for id := range b.callers {
		onHold = onHold || b.mode(id).LeftOnHold
	}
	if onHold == b.playsHoldMusic {
		return
	}
	b.playsHoldMusic = onHold
	if onHold {
		b.mixer.SetMusic(b.announce.music())
	} else {
		b.mixer.SetMusic(b.waitingSound())
	}
}

// renewMusic looks a customer's music up again. Ringback plays on.
func (b *Branch) renewMusic(customer string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.mixer == nil || string(b.room.CustomerID) != customer:
	case b.playsHoldMusic:
		b.mixer.SetMusic(b.announce.music())
	case !b.policy.Ringback:
		b.mixer.SetMusic(b.waitingSound())
	}
}

// drop releases one reference to the branch; the last one closes it.
func (b *Branch) drop() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.uses--
	if b.uses > 0 {
		return
	}
	for id := range b.remoteSpeakers {
		b.forget(id)
	}
	b.forgetRecent()
	b.early.close()
	b.closeVideo()
	// The engine waits for a running tick, which takes no lock of a branch.
	b.host.config.Engine.Remove(b.mixer)
}

func (b *Branch) isEmpty() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.callers) == 0
}

// last returns the view of the current conference. The lock is held.
func (b *Branch) last() *view { return b.views[len(b.views)-1] }

// attach adds a caller's audio, which neither sends nor receives until a roster has the participant. A caller who is already here from the
// previous conference continues unchanged.
func (b *Branch) attach(c *Caller, port *mixer.Port, name mixer.Sound) {
	b.mu.Lock()
	defer b.mu.Unlock()
	before := cmp.Or(b.formerIDs.succeed(c), b.callers[c.id])
	b.callers[c.id], c.port = c, port
	b.endBridging(c)
	if name != nil {
		b.names[c.id] = name
	}
	if before != nil && before.port == port {
		unready := c.unready
		c.callerSettings, c.unready = before.callerSettings, unready
		return
	}
	if hub := b.host.config.Voices; hub != nil {
		c.speaker = hub.Speaker(string(c.id))
		b.address(c)
		port.SetSpeaker(c.speaker)
	}
	port.SetName(string(c.id))
	b.track(port, c.id)
	b.mixer.Add(port)
}

// name sets the recorded name of a participant whom another node mixes. With nil, a tone announces it.
func (b *Branch) name(id store.ParticipantID, name mixer.Sound) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if name != nil {
		b.names[id] = name
	}
}

// detach removes a caller's audio.
func (b *Branch) detach(c *Caller) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.callers[c.id] != c {
		return
	}
	b.remove(c)
	// The roster may already place the participant at another node. Its audio is expected from there only once it has left here.
	if m := c.view.roster.Member(c.id); m != nil && cmp.Or(m.Node, c.view.focus) != b.host.config.Place {
		b.settle()
	}
}

// remove is detach with the lock held.
func (b *Branch) remove(c *Caller) {
	if b.callers[c.id] != c {
		return
	}
	delete(b.callers, c.id)
	if c.video != nil {
		c.video = nil
		b.settleVideo()
	}
	b.mixer.Remove(c.port)
	c.port.SetMode(mixer.Mode{})
	c.port.SetRoute(nil)
	c.port.Stop()
	if c.speaker != nil {
		c.speaker.To(nil)
	}
}

// follow applies and announces a roster update. It takes effect at the next tick.
func (b *Branch) follow(v *view, n branchUpdate) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.take(v, n)
}

// take is follow with the lock held.
func (b *Branch) take(v *view, n branchUpdate) {
	v.continues = (v.continues || v.homeward) && !n.leaving
	v.leaving, v.homeward, v.next, v.failure = n.leaving, n.homeward, n.next, n.failure
	v.transfer, v.partners = n.transfer, intern.Of(n.partners)
	if !v.promoted() {
		v.parties.Set(n.parties)
	}
	if v != b.last() || v.promoted() {
		n.events = slices.DeleteFunc(slices.Clone(n.events), isMove)
	}
	gone := v.leavers(n.events)
	next, _ := v.roster.NextInLobby()
	v.roster.Follow(n.events)
	if v == b.last() {
		for _, e := range n.events {
			b.sound(e, gone)
		}
		b.knock(next)
	}
	for _, e := range n.events {
		switch c := b.callers[e.Participant]; {
		case e.Kind == roster.Left && c != nil && c.view == v && !c.outlasts(e, gone[c.id].Node):
			b.remove(c)
		case e.Kind == roster.Ended:
			for _, c := range maps.Clone(b.callers) {
				if c.view == v {
					b.remove(c)
				}
			}
		}
		if c := b.callers[e.Participant]; c != nil && c.view == v {
			c.bridging = false
		}
		if e.Kind == roster.Left && v == b.last() {
			delete(b.names, e.Participant)
			b.removeFromOldViews(e)
		}
	}
	b.settle()
}

// leavers returns the members who leave in events that are about to be applied.
func (v *view) leavers(events []roster.Event) map[store.ParticipantID]roster.Member {
	var gone map[store.ParticipantID]roster.Member
	for _, e := range events {
		if m := v.roster.Member(e.Participant); m != nil && e.Kind == roster.Left {
			if gone == nil {
				gone = map[store.ParticipantID]roster.Member{}
			}
			gone[m.ID] = *m
		}
	}
	return gone
}

// settle updates each caller's audio and state from the rosters. The lock is held.
func (b *Branch) settle() {
	b.version++
	b.connect()
	b.mixer.SetAutoGain(b.host.config.Mixing.AutoGain && !b.isConversation())
	b.formerIDs.expire(b, 3) // the third has never known them
	exports := b.setRoutes()
	heardElsewhere := !exports && !b.selfContained()
	b.mixer.SetHeardElsewhere(heardElsewhere)
	b.mixer.AllowForwarding(!heardElsewhere || b.policy.PairsMedia())
	b.remember()
	b.trackChannels()
	b.chooseMusic()
	for _, f := range b.remoteSpeakers {
		if f.to != "" {
			f.port.SetMode(b.modeOfRemote(f))
		}
	}
	for _, c := range b.callers {
		if m := c.view.roster.Member(c.id); m != nil && m.Muted && !m.MutedByApplication {
			c.mutes = false // the roster mutes it now
		}
		b.endBridging(c)
		if m := b.mode(c.id); c.audience != "" || m.Whisper.To != "" || audienceOf(m) != "" {
			b.address(c)
		}
		c.port.SetMode(b.modeOf(c))
		c.announceRecording()
		c.announceCaptions()
		if !c.bridging {
			c.publishState()
		}
	}
	b.settleVideo()
}

// mode returns a participant's mode in the latest conference that has it. An unknown participant is silent.
func (b *Branch) mode(id store.ParticipantID) roster.Mode {
	var round int64 // of the latest breakout rooms
	for i := len(b.views) - 1; i >= 0; i-- {
		r := b.views[i].roster
		round = cmp.Or(round, r.Breakout().Round)
		if r.Member(id) == nil {
			continue
		}
		if b.views[i].homeward && !r.LobbyOn() && b.last().roster.LobbyOn() {
			return roster.Mode{} // the main conference may yet send it to its lobby
		}
		m := b.views[i].parties.Get().Restrict(id, r.Mode(id))
		if m.Group != 0 && m.Group.Round() != round {
			return roster.Mode{} // the room with that number now has other members
		}
		m.Music = m.Music && !(m.Hears && len(b.views) > 1) // the others are still rejoining
		return m
	}
	if former, promoted := b.formerIDs[id]; promoted {
		return b.mode(former)
	}
	return roster.Mode{}
}

// modeOf returns a caller's mixer mode.
func (b *Branch) modeOf(c *Caller) mixer.Mode {
	m := b.mode(c.id)
	if fault.Planted(fault.MuteLate) && c.priorState != nil {
		if member := c.view.roster.Member(c.id); member != nil && b.host.config.Clock.Since(member.JoinedAt) < 2*time.Second {
			m.Speaks = true
		}
	}
	into, from := b.routing.buses(m)
	return mixer.Mode{Speaks: m.Speaks && !c.silenced() && !b.outdated(c), Hears: m.Hears && !c.held, Into: into, From: from,
		Music: (m.Music || m.LeftOnHold) && !c.held, Whisper: m.Whisper.To != "", To: b.portOf(m.Whisper.To), Private: m.Whisper.Private}
}

package conference

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
)

// Caller is a participant whose audio this node mixes. It plays prompts to the participant and handles its DTMF digits. Its
// methods are safe for concurrent use.
type Caller struct {
	id           store.ParticipantID
	caller       string // its identity, as others may see it
	role         store.Role
	branch       *Branch
	view         *view                         // of its conference
	sendCommand  func(Command) error           // sends a command to its conference
	voice        announcer                     // for this participant alone
	notify       atomic.Pointer[func()]        // see Notify; may be nil
	stateUpdates chan *roster.ParticipantState // of size 1: the latest
	priorState   *roster.ParticipantState      // in the previous conference; nil for a newcomer
	unheard      string                        // DTMF digits that the previous conference missed
	from         *Caller                       // in the previous conference; nil if not at this node
	onDetach     func()                        // releases the branch; nil if this node is the focus, unless Promote has set it
	detachOnce   sync.Once

	// Guarded by the branch's lock.
	port      *mixer.Port
	lastState *roster.ParticipantState // last sent to stateUpdates, or nil
	bridging  bool                     // it comes from a local conference, and this one has decided nothing about it since
	unmutes   bool                     // it asks to be unmuted, which overrides a mute in priorState
	arrived   time.Time                // when it joined
	callerSettings
}

// callerSettings holds a caller's own settings. They carry over to the next conference.
type callerSettings struct {
	speaker    *link.Speaker // nil: there are no other nodes
	audience   string        // the listener of its whisper, or as audienceOf; empty: the main room
	video      *sfu.Peer     // nil: it has none
	keys       keypad
	dialling   dialling
	hearVolume int // volume in steps
	speak      int
	unready    bool // not heard yet: a pending digit may mute it
	held       bool // its phone has put the call on hold
	mutes      bool // it has pressed mute, and the focus has not confirmed it yet
	// recordingAnnounced is set once the participant has heard the recording announcement.
	recordingAnnounced bool
	// captionsAnnounced is the same for captions.
	captionsAnnounced bool
	// listing is set while the list of keys or the question whether to stay may be playing. Any other prompt interrupts these.
	listing bool
}

func newCaller(a Admission, b *Branch, v *view, sendCommand func(Command) error) *Caller {
	return &Caller{id: a.Participant, caller: a.Caller, role: a.Role, branch: b, view: v, sendCommand: sendCommand,
		voice: b.announce.in(a.Chosen), priorState: a.State, unheard: a.Keys, from: a.From,
		stateUpdates: make(chan *roster.ParticipantState, 1), bridging: a.State != nil && a.State.Bridged, arrived: b.host.config.Clock.Now(),
		callerSettings: callerSettings{keys: keypad{keys: b.keys}, unready: a.Keys != "",
			recordingAnnounced: a.State != nil && a.State.Recording.On(),
			captionsAnnounced:  a.State != nil && a.State.Captions != nil && !a.State.InLobby && a.State.Open}}
}

// silenced reports whether the caller must not be heard, regardless of the roster.
func (h *callerSettings) silenced() bool { return h.unready || h.held || h.mutes }

// Notify registers f, which is called whenever StateUpdates has a new value. It runs with the conference and the branch locked, so it must
// not block or call the Caller.
func (c *Caller) Notify(f func()) { c.notify.Store(&f) }

func (c *Caller) wake() {
	if f := c.notify.Load(); f != nil {
		(*f)()
	}
}

// StateUpdates delivers the participant's state whenever it changes. The channel holds only the latest state, which must not be changed.
func (c *Caller) StateUpdates() <-chan *roster.ParticipantState { return c.stateUpdates }

// publishState sends the latest state to StateUpdates. The lock is held.
func (c *Caller) publishState() {
	st, in := c.view.roster.StateOf(c.id)
	st.Leaving, st.Homeward, st.Next, st.Failure = c.view.leaving, c.view.homeward, c.view.next, c.view.failure
	bridge := roster.BridgeState{Transfer: c.view.transfer, Peer: c.view.parties.Get().Other(c.id)}
	if c.branch.policy.FromCall {
		bridge.Partner = partnerOf(c)
	}
	st.Bridge.Set(bridge)
	if !in || c.lastState != nil && st == *c.lastState {
		return
	}
	c.announcePlacement(*cmp.Or(c.lastState, c.priorState, &roster.ParticipantState{}), st)
	c.lastState = new(st)
	select {
	case <-c.stateUpdates: // drop the unread state
	default:
	}
	c.stateUpdates <- c.lastState
	c.wake()
}

// Hold records that the caller's phone has put the call on hold, or has resumed it. It takes effect on this node at once.
func (c *Caller) Hold(held bool) {
	c.set(func() { c.held = held })
	_ = c.submit(Command{Verb: Hold, On: held})
}

// HoldByApplication is Hold(true) for the application that controls the call. The other party of a bridge hears no music.
func (c *Caller) HoldByApplication() {
	c.set(func() { c.held = true })
	_ = c.submit(Command{Verb: Hold, On: true, Application: true})
}

// set changes the caller's settings and applies them.
func (c *Caller) set(change func()) {
	c.branch.mu.Lock()
	defer c.branch.mu.Unlock()
	change()
	if c.branch.callers[c.id] == c {
		c.port.SetMode(c.branch.modeOf(c))
		c.branch.settleVideo()
	}
}

// Say plays prompts to this participant only.
func (c *Caller) Say(prompts ...prompt.ID) {
	c.branch.mu.Lock()
	defer c.branch.mu.Unlock()
	c.say(prompts...)
}

// say is Say with the lock held.
func (c *Caller) say(prompts ...prompt.ID) { c.play(c.voice.say(prompts...)) }

// play plays sounds to this participant alone. The lock is held.
func (c *Caller) play(sounds []mixer.Sound) {
	if c.branch.callers[c.id] == c {
		c.stopListing()
		c.port.Play(0, sounds...)
	}
}

// stopListing ends the list of keys. The lock is held.
func (c *Caller) stopListing() {
	if c.listing {
		c.port.Stop()
		c.listing = false
	}
}

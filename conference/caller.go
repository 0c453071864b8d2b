package conference

import (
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
	id       store.ParticipantID
	caller   string // who that is, as others may know
	role     store.Role
	branch   *Branch
	view     *view                  // of its conference
	give     func(Command) error    // gives that a command
	voice    announcer              // for this participant alone
	notify   atomic.Pointer[func()] // nil: nobody wants it
	standing chan roster.Standing   // of size 1: the latest
	had      *roster.Standing       // in the conference that this one takes the place of; nil: it is a newcomer
	unheard  string                 // keys that that conference did not hear
	from     *Caller                // in that one; nil: it was not here
	rises    func()                 // gives up its part in a conference at another node; nil: it is at this one
	risen    sync.Once

	// Guarded by the branch's lock.
	port     *mixer.Port
	told     roster.Standing // what went into standing last
	bridging bool            // it comes from a local conference, and this one has decided nothing about it since
	arrived  time.Time       // when it came
	handset
}

// handset is what a caller has set for itself. It is the same in the next conference.
type handset struct {
	speaker  *link.Speaker // nil: there are no other nodes
	audience string        // the listener of its whisper, or as audienceOf; empty: the main room
	video    *sfu.Peer     // nil: it has none
	keys     keypad
	dialling dialling
	hear     int // volume in steps
	speak    int
	unready  bool // it is not heard yet: a key that it has pressed may mute it
	held     bool // its telephone holds the call
	mutes    bool // it has pressed the key, and the conference has not muted it yet
	// toldRecorded: the participant has heard that the conference is recorded.
	toldRecorded bool
	// toldTranscribed is the same for captions.
	toldTranscribed bool
	// listing: the list of keys may still be playing. It is long, and gives way to
	// whatever else there is to say.
	listing bool
}

func newCaller(a Admission, b *Branch, v *view, give func(Command) error) *Caller {
	return &Caller{id: a.Participant, caller: a.Caller, role: a.Role, branch: b, view: v, give: give, voice: b.announce.in(a.Chosen), had: a.Standing, unheard: a.Keys, from: a.From,
		standing: make(chan roster.Standing, 1), bridging: a.Standing != nil && a.Standing.Bridged, arrived: b.host.config.Clock.Now(),
		handset: handset{keys: newKeypad(b.keys), unready: a.Keys != "", toldRecorded: a.Standing != nil && a.Standing.Recording.On(),
			toldTranscribed: a.Standing != nil && a.Standing.Captions != nil && !a.Standing.InLobby && a.Standing.Open}}
}

// silenced says whether the caller is not to be heard, whatever the conference says.
func (h *handset) silenced() bool { return h.unready || h.held || h.mutes }

// Notify registers f, which is called whenever Standing has a new value. It runs with the conference and the branch locked, so
// it must not block or call the Caller.
func (c *Caller) Notify(f func()) { c.notify.Store(&f) }

func (c *Caller) wake() {
	if f := c.notify.Load(); f != nil {
		(*f)()
	}
}

// Standing delivers the participant's state whenever it changes. The channel holds only the latest state.
func (c *Caller) Standing() <-chan roster.Standing { return c.standing }

// tellStanding puts the latest standing where the call finds it. The lock is held.
func (c *Caller) tellStanding() {
	st, in := c.view.roster.Standing(c.id)
	st.Leaving, st.Homeward, st.Next, st.Failure = c.view.leaving, c.view.homeward, c.view.next, c.view.failure
	st.Transfer, st.Peer = c.view.transfer, c.view.parties.Other(c.id)
	if !in || st == c.told {
		return
	}
	if was := c.told; was == (roster.Standing{}) && c.had != nil {
		c.announcePlacement(*c.had, st)
	} else {
		c.announcePlacement(was, st)
	}
	c.told = st
	select {
	case <-c.standing: // nobody has taken the one before
	default:
	}
	c.standing <- st
	c.wake()
}

// Hold records that the caller's phone has put the call on hold, or has resumed it. It takes effect on this node at once.
func (c *Caller) Hold(held bool) {
	c.set(func() { c.held = held })
	_ = c.order(Command{Verb: Hold, On: held})
}

// HoldByApplication is Hold(true) for the application that controls the call. The other party of a bridge hears no music.
func (c *Caller) HoldByApplication() {
	c.set(func() { c.held = true })
	_ = c.order(Command{Verb: Hold, On: true, Application: true})
}

// set changes something of the handset, and what follows from it.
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

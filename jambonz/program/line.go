package program

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// ErrEnded: the call has ended, or is about to.
var ErrEnded = errors.New("the call has ended")

// Line is the call that a session controls. Its methods are safe for concurrent use. Unless they say otherwise, their errors are
// ErrEnded or wrap callinfo.ErrNotNow.
type Line interface {
	// Call is what it is now.
	Call() callinfo.Call
	// Invite is that of an inbound call. After a failover it is the zero value.
	Invite() callinfo.Invite
	// Steerable returns an error if an application may not route the call.
	Steerable() error
	Answer() error
	// HasEarlyMedia reports whether the caller hears what is played before the answer.
	HasEarlyMedia() bool
	// End ends the call. If it is not answered, it is refused with the status; 0: with one that fits the cause.
	End(cause store.ReleaseCause, status int)
	// Decline ends the call as the application has asked. Only a redirect can fail, with the errors of Refer.
	Decline(f Farewell) error
	// Refer asks the telephone to call a number or a SIP URI; see signaling.Dialog.Refer. Unless it fails, over must be
	// called once, with the final status of that call; 0: the telephone has told none. The error may be a dialplan.DialInstead.
	Refer(ctx context.Context, to string, headers []store.Header) (statuses <-chan int, over func(status int), err error)
	// Alert sends a 180 with Alert-Info, and Send a request in the call's dialog. They may return any error.
	Alert(info string) error
	Send(ctx context.Context, r *verb.Request) (status int, err error)
	// Adopt takes a dialled call out of its bridge, and starts its session with a state.
	Adopt(st State) error

	// Play returns when the caller has heard a sound. If ctx is done before, the sound stops.
	Play(ctx context.Context, sound mixer.Sound) error
	// Overlay is Play for a sound on top of all others. Hush does not end it.
	Overlay(ctx context.Context, sound mixer.Sound, loop bool, gain verb.Decibels) error
	// MuteMusic keeps the node's music on hold from the caller.
	MuteMusic(on bool)
	// Hush ends what the caller is being played.
	Hush()
	Prompt(id prompt.ID) mixer.Sound
	Music() mixer.Sound
	Language() string
	Press(key byte) error
	// Wire has a program hear the caller, and be heard, which answers the call; nil ends that.
	Wire(w mixer.Wire) error
	// Recognize answers the call, and recognizes the caller's speech until stop is called. Utterances that have begun are still
	// recognized, unless it is called with discard. The errors are also those of the recognizer and of billing.
	Recognize(r Recognition) (stop func(discard bool), err error)

	// Enter sets out for a conference. The call leaves the one that it is in.
	Enter(e Entry) (*Seat, error)
	// Seat is that of the conference that the call is in, or on its way to; nil: there is none.
	Seat() *Seat
	Leave()
	// Join has a call that was made for a conference go into it.
	Join()
	// Open gives the conference that the call is in. Two who talk to one another become one; a call that is in none gets a new
	// one, which it has yet to enter.
	Open(control.Command) (room conference.Spec, in bool, err error)
	// Mute, Hold and Record are in force in the call's conference when they return. Mute and Record also hold for later ones.
	Mute(on bool) error
	Hold(on bool) error
	Record(on bool) error
	// Aside has one participant alone hear the caller; empty: all.
	Aside(to store.ParticipantID) error
	Tag(member string)

	// Ring calls somebody into a room. The id is empty if it is not known yet. The errors are also those of calls to the outside.
	Ring(r Ring) (store.CallID, error)
	// PassOn notes how a dialled call has failed, for the caller's final response if its verbs end without a further bridge.
	PassOn(e store.Ending)
	// Stand gives the call a place in a queue, in that of the one before; nil: none. result is why it waits no more.
	Stand(p *queueing.Place, result string) error
	// CallBack keeps the call's place for when it has ended.
	CallBack() error
	// Mail sends a message to one of the customer's people.
	Mail(ctx context.Context, to string, wav []byte) error

	// Keep has Session.State kept for other nodes.
	Keep()
	// Note adds to the call's trace. Mistake does so too, and is an event.
	Note(step, detail string)
	Mistake(err error)
}

// Farewell is the BYE or, before the answer, the final response with which an application ends its call.
type Farewell struct {
	Status  int    // 0: one that fits
	Phrase  string // empty: the usual one
	Target  string // of a redirect: a number or a SIP URI
	Headers []store.Header
}

// Entry is how a call comes into a conference.
type Entry struct {
	Room   conference.Spec
	Role   store.Role
	Muted  bool
	Traits roster.Traits
}

// Seat is a call's time in a conference, however often that moves. The call closes each channel once.
type Seat struct {
	In        chan struct{}
	Open      chan struct{} // the conference has begun
	Connected chan struct{} // the other one of two is in
	Out       chan struct{}
	Cause     store.ReleaseCause // of Out
}

// NewSeat makes one that nothing has happened to.
func NewSeat() *Seat {
	return &Seat{In: make(chan struct{}), Open: make(chan struct{}), Connected: make(chan struct{}), Out: make(chan struct{})}
}

// Ring asks to call somebody.
type Ring struct {
	Room       conference.Spec
	To         verb.Target
	Shown      string   // the number that is to be shown, if the account may
	Trusted    []string // SIP hosts that may be called
	Confirm    *State   // what the called person goes through first; nil: nothing
	Name       string   // the display name to show
	Hooks      DialHooks
	Background *State // what runs in the call once it is bridged; nil: nothing
	Over       <-chan struct{}
	Headers    []store.Header // for the INVITE
	// Parallel is set if the verb has other targets too.
	Parallel bool
	// AnsweredElsewhere reports, once Over is closed, whether another target has answered.
	AnsweredElsewhere func() bool
	// Payload, Capture and Watched are as in Steering.
	Payload callinfo.Payload
	Capture *Capture
	Watched bool
	// Responded gets the responses to the call until Told. It must not wait.
	Responded func(store.CallID, callinfo.Response)
	// Told is told once which call has come in, or why none has. It must not wait.
	Told func(call store.CallID, e store.Ending)
}

package program

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// ErrEnded means that the call has ended, or is about to.
var ErrEnded = errors.New("the call has ended")

// Line is the call that a session controls. Its methods are safe for concurrent use. Unless they say otherwise, their errors are
// ErrEnded or wrap callinfo.ErrNotNow.
type Line interface {
	// Call returns the call's current state.
	Call() callinfo.Call
	// Invite describes the INVITE of an inbound call. After a failover it is the zero value.
	Invite() callinfo.Invite
	// CheckRoutable returns an error if an application may not route the call.
	CheckRoutable() error
	Answer() error
	// HasEarlyMedia reports whether the caller hears what is played before the answer.
	HasEarlyMedia() bool
	// End ends the call. An unanswered one is rejected with the status or, if that is 0, with one that fits the cause.
	End(cause store.ReleaseCause, status int)
	// Decline ends the call as the application has asked. Only a redirect can fail, with the errors of Refer.
	Decline(f Farewell) error
	// Refer asks the endpoint to call a number or a SIP URI; see signaling.Dialog.Refer. Unless it fails, call over once with that call's
	// final status, or 0 if none was reported. The error may be a dialplan.DialInstead.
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
	// Hush stops the playback.
	Hush()
	Prompt(id prompt.ID) mixer.Sound
	Music() mixer.Sound
	Language() string
	Press(key byte) error
	// Wire answers the call, and connects its audio to an application in both directions. nil disconnects it.
	Wire(w mixer.Wire) error
	// Recognize answers the call, and recognizes the caller's speech until stop is called. Utterances that have begun are still
	// recognized, unless it is called with discard. The errors are also those of the recognizer and of billing.
	Recognize(r Recognition) (stop func(discard bool), err error)

	// Enter starts joining a conference, and leaves the current one.
	Enter(e Entry) (*Seat, error)
	// Seat returns the seat in the conference that the call is in or is joining, or nil.
	Seat() *Seat
	Leave()
	// Join makes a call enter the conference for which it was placed.
	Join()
	// Open returns the call's conference. A bridge becomes one. A call without any gets a new one, which it has yet to enter.
	Open(control.Command) (room conference.Spec, in bool, err error)
	// Mute, Hold and Record are in force in the call's conference when they return. Mute and Record also hold for later ones.
	Mute(on bool) error
	Hold(on bool) error
	Record(on bool) error
	// Whisper makes the caller audible to one participant only, or to all if to is empty.
	Whisper(to store.ParticipantID) error
	Tag(member string)

	// Ring calls a party into a room. The id is empty if it is not known yet. It may also return the errors of outbound calls.
	Ring(r Ring) (store.CallID, error)
	// PassOn notes how a dialled call has failed, for the caller's final response if its verbs end without a further bridge.
	PassOn(e store.Ending)
	// SetQueuePlace replaces the call's place in a queue, or removes it if p is nil. result is the reason why the wait has ended.
	SetQueuePlace(p *queueing.Place, result string) error
	// CallBack keeps the call's place in the queue after it has ended.
	CallBack() error
	// Mail sends a message to one of the customer's people.
	Mail(ctx context.Context, to string, wav []byte) error

	// Keep replicates Session.State to other nodes.
	Keep()
	// Note adds a step to the call's trace. ReportError also emits an event.
	Note(step, detail string)
	ReportError(err error)
}

// Farewell is the BYE or, before the answer, the final response with which an application ends its call.
type Farewell struct {
	Status  int    // 0: a suitable default
	Phrase  string // empty: the standard phrase
	Target  string // of a redirect: a number or a SIP URI
	Headers []store.Header
}

// Entry describes how a call joins a conference.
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
	Connected chan struct{} // the other party of a bridge has joined
	Out       chan struct{}
	Cause     store.ReleaseCause // of Out
}

// NewSeat returns a Seat with all channels open.
func NewSeat() *Seat {
	return &Seat{In: make(chan struct{}), Open: make(chan struct{}), Connected: make(chan struct{}), Out: make(chan struct{})}
}

// Ring is a request for an outbound call.
type Ring struct {
	Actor      rights.Actor
	Room       conference.Spec
	To         verb.Target
	Shown      string   // caller ID, if the account may use it
	Trusted    []string // SIP hosts that may be called
	Confirm    *State   // verbs that the callee runs first, or nil
	Name       string   // the display name to show
	Hooks      DialHooks
	Background *State // runs in the call once it is bridged; may be nil
	Over       <-chan struct{}
	Headers    []store.Header // for the INVITE
	// Parallel is set if the verb has other targets too.
	Parallel bool
	// AnsweredElsewhere reports, once Over is closed, whether another target has answered.
	AnsweredElsewhere func() bool
	// Payload, Capture and Watched are as in AppState.
	Payload callinfo.Payload
	Capture *Capture
	Watched bool
	// Responded gets the responses to the call until OnOutcome. It must not block.
	Responded func(store.CallID, callinfo.Response)
	// OnOutcome is called once, with the call that has joined or the reason why none has. It must not block.
	OnOutcome func(call store.CallID, e store.Ending)
}

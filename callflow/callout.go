package callflow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/routing"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// How somebody is called into a conference. The account pays for the call from its answer on. When the
// person has pressed a key, the call goes on as if the person had keyed in the access code.

// ringTime is how long a telephone rings.
const ringTime = 45 * time.Second

// Refusals of invitations. Besides them: those of billing.AuthorizeCall.
var (
	ErrEmergency = errors.New("emergency numbers are not called from here; dial them by telephone")
	ErrNoRoute   = errors.New("no carrier takes calls to this number; see the routes")
	ErrNodeBusy  = errors.New("this node makes no calls now")
)

// Trunks know how to call numbers outside; a trunk.Book.
type Trunks interface {
	// Ways are the carriers for a number, in the order in which to try them.
	Ways(ctx context.Context, number string) ([]routing.Way, error)
	// Shown is the number that a room's calls show; empty: none.
	Shown(ctx context.Context, r store.Room, a store.Account) (string, error)
	// IsCarrier reports whether a SIP URI leads to a carrier.
	IsCarrier(ctx context.Context, to signaling.Contact) (bool, error)
}

// Invitation asks to call somebody into a room's conference.
type Invitation struct {
	Room   store.Room `json:",omitzero"`
	Role   store.Role `json:",omitzero"`
	Number string     `json:",omitzero"` // as somebody has typed it
	// By is who asks, for the trace, and Inviter how the called person hears of it: as a recorded name, or
	// else by the digits of a number.
	By            string
	Inviter       mixer.Sound `json:"-"`
	InviterNumber string
	// Told is told what has come of the call, if it does not lead into the conference; nil: nobody is.
	Told func(store.ReleaseCause) `json:"-"`
	// Joined is told that it does; nil: nobody is.
	Joined func() `json:"-"`
	// Contact is called, and not by a carrier, and then who it redirects to; empty: Number is.
	Contact string `json:",omitempty"`
	// Back is what the person had in the conference, whose call was lost there; nil: it is new.
	Back *roster.Standing `json:",omitempty"`
	// Over is closed when the person is not wanted any more; nil: that does not happen.
	Over <-chan struct{} `json:"-"`
	// Shown is the number that the call shows, in the place of the usual one; empty: that is shown.
	Shown    string    `json:"-"`
	Steering *Steering `json:"-"` // nil: no program has asked
	// Withheld hides Number from other participants and from programs. It reaches other nodes in the call's row.
	Withheld bool `json:"-"`

	tried []string           // sites from which no carrier takes the call
	phone *registrar.Binding // that is called for the user who is Contact; nil: it is a URI
	first func() bool        // says whether no other telephone of that user has answered
	stay  *billing.Stay      // of a program's call to a SIP user or address, at the node that was asked
	// takeStay gives the stay to the call that is answered, if telephones ring for another node or for a fork; else nil.
	takeStay func(ctx context.Context, by store.Participant, at time.Time) *billing.Stay
}

// Invite calls somebody. It returns when the call is allowed and paid for; the call's trace tells the rest.
// The errors are refusals, or the store's.
func (e *Engine) Invite(ctx context.Context, in Invitation) (store.CallID, error) {
	if _, open := in.Room.Schedule.Open(e.config.Clock.Now()); !open {
		return "", ErrClosed
	}
	account, err := e.config.Catalogue.Account(ctx, store.Scope{}, in.Room.AccountID)
	if err != nil {
		return "", fmt.Errorf("call %s: %w", in.Number, err)
	}
	number, err := e.callable(ctx, in.Number)
	if err != nil {
		return "", err
	}
	shown, err := e.config.Trunks.Shown(ctx, in.Room, account)
	if err != nil {
		return "", fmt.Errorf("call %s: %w", number, err)
	}
	c := makeCall(e, store.Call{ID: in.callID(), CustomerID: in.Room.CustomerID, Direction: "out", From: cmp.Or(in.Shown, shown), To: number, Node: e.config.Place, StartedAt: e.config.Clock.Now().UTC()})
	c.row.Withheld = in.Withheld
	c.room, c.role, c.invitation, c.talk = &in.Room, cmp.Or(in.Role, in.Room.GuestRole), &in, talkWith(in.Room)
	c.steerBy(in.Steering)
	if err := c.invite(ctx); err != nil {
		return "", err
	}
	return c.row.ID, nil
}

// callable reads a number as somebody has typed it, and says why it cannot be called from here.
func (e *Engine) callable(ctx context.Context, typed string) (number string, err error) {
	if e.config.Country.Emergency(typed) {
		return "", ErrEmergency
	}
	if number, err = e.config.Country.Typed(typed); err != nil {
		return "", fmt.Errorf("%w: %w", store.ErrInvalid, err)
	}
	if why := e.refuses(); why != "" {
		return "", fmt.Errorf("%w: %s", ErrNodeBusy, why)
	}
	if err := e.Connects(); err != nil {
		return "", fmt.Errorf("%w: %w", ErrNodeBusy, err)
	}
	ways, err := e.config.Trunks.Ways(ctx, number)
	if err != nil {
		return "", fmt.Errorf("call %s: %w", number, err)
	}
	if len(ways) == 0 {
		return "", ErrNoRoute
	}
	return number, nil
}

// invite reserves money and a place, and has the telephone ring.
func (c *call) invite(ctx context.Context) (err error) {
	e := c.engine
	c.follow(e.config.Tracer.Call(c.row))
	c.step("invitation", ok, c.invitation.By)
	p := e.config.outgoing(*c.room, c.row.ID, c.role, c.row.From, c.row.To)
	c.stay, err = e.config.Billing.AuthorizeCall(ctx, p, c.room.Name, c.room.Pair)
	if err != nil {
		return err
	}
	if !e.begin(c) {
		c.stay.Unanswered(c.now(), store.CauseLimit)
		return fmt.Errorf("%w: it has as many as it may", ErrNodeBusy)
	}
	c.flush()
	go c.dialOut()
	return nil
}

// dialOut calls by one carrier after the other, and begins the call when the telephone is answered.
func (c *call) dialOut() {
	over := func() { defer c.engine.end(c); c.finish() } // also when finish panics
	answered := false
	if c.contain(func() { answered = c.ring() }) != nil {
		c.row.Cause = store.CauseError
	}
	if answered {
		c.leg.Begin(c.enterDialogue, over)
		return
	}
	if c.stay != nil {
		_ = c.contain(func() { c.stay.Unanswered(c.now(), c.row.Cause) })
	}
	c.phase = ended
	if !c.gone {
		c.tellInviter()
	}
	over()
}

// ring calls, and says whether the telephone was answered.
func (c *call) ring() bool {
	if err := c.leg.Open(leg.Peer{}); err != nil {
		c.log().Error("no RTP port could be opened for a call", "error", err)
		c.row.Cause = store.CauseError
		return false
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		select {
		case <-c.stop: // the node stops
			cancel()
		case <-c.invitation.Over:
			cancel()
		case <-c.recalled.closed:
			cancel()
		case <-ctx.Done():
		}
	}()
	answered := false
	if c.invitation.Contact != "" {
		answered = c.ringContact(ctx)
	} else {
		answered = c.ringNumber(ctx)
	}
	cancel()
	<-stopped
	switch {
	case answered:
		c.row.Source = c.leg.Dialog().State().Peer.String()
		c.keep()
	case isClosed(c.stop):
		c.row.Cause = store.CauseShutdown
	case isClosed(c.recalled.closed):
		c.row.Cause = store.CauseProgram
	case isClosed(c.invitation.Over):
		c.row.Cause = store.CauseCancelled
	}
	return answered
}

// ringNumber calls by one carrier after the other.
func (c *call) ringNumber(ctx context.Context) bool {
	c.row.Cause = store.CauseError
	if edge, behind := c.engine.edge(); behind {
		c.ringByEdge(ctx, edge)
		return false
	}
	ways, err := c.engine.config.Trunks.Ways(ctx, c.row.To)
	if err != nil {
		c.log().Error("no carrier could be found for a call", "error", err)
	}
	if c.engine.config.Carriers.AllRest(ways) && (c.reroute() || c.stay == nil) {
		return false
	}
	tries, done := c.engine.config.Carriers.Dial(ctx, c.leg, ways, trunk.Call{To: c.row.To, From: c.row.From}, ringTime)
	c.carried = done
	outcome := trunk.Failed
	for _, t := range tries {
		outcome, c.row.SIPStatus = t.Outcome, t.Status
		c.step("carrier", string(t.Outcome), fmt.Sprintf("%s: %d %s", t.Carrier, t.Status, t.Reason))
	}
	if outcome != trunk.Answered {
		if c.row.Cause = causes[outcome]; outcome == trunk.Failed && ctx.Err() == nil {
			c.reroute()
		}
		return false
	}
	c.row.Cause = ""
	c.isPickedUp(c.leg.Agreement())
	c.stay.Answered(context.Background(), c.answeredAt, carriageOf(ways, tries[len(tries)-1].Carrier))
	return true
}

// isClosed asks before the call's events are handled.
func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// causes are those of calls that were not answered.
var causes = map[trunk.Outcome]store.ReleaseCause{trunk.Busy: store.CauseBusy, trunk.NoAnswer: store.CauseNoAnswer, trunk.Declined: store.CauseDeclined,
	trunk.NoNumber: store.CauseNoNumber, trunk.Failed: store.CauseError}

// carriageOf is what a carrier charges for the call.
func carriageOf(ways []routing.Way, carrier string) store.Carriage {
	for _, w := range ways {
		if w.Carrier.Name == carrier {
			return store.Carriage{Carrier: carrier, Rate: w.Rate, Currency: w.Currency}
		}
	}
	return store.Carriage{Carrier: carrier}
}

// introduce says who calls, and then the prompts.
func (c *call) introduce(prompts ...prompt.ID) {
	var sounds []mixer.Sound
	add := func(ids ...prompt.ID) {
		for _, id := range ids {
			sounds = append(sounds, c.prompts().Recording(c.language(), id))
		}
	}
	switch in := c.invitation; {
	case in.Back != nil:
		add(prompt.CallLost)
	case in.Inviter != nil:
		add(prompt.InvitedBy)
		sounds = append(sounds, in.Inviter)
	case in.InviterNumber != "":
		add(append([]prompt.ID{prompt.InvitedBy}, c.prompts().Keys(in.InviterNumber)...)...)
	default:
		add(prompt.Invited)
	}
	add(prompts...)
	c.leg.Play(tagPrompt, sounds...)
}

// tellInviter tells why the called person is not in the conference.
func (c *call) tellInviter() {
	if c.invitation != nil && c.invitation.Told != nil {
		_ = c.contain(func() { c.invitation.Told(c.row.Cause) })
		c.invitation.Told = nil
	}
}

// tellJoined tells that the called person is where it was wanted.
func (c *call) tellJoined() {
	if in := c.invitation; in != nil {
		joined := in.Joined
		if in.Told, in.Joined = nil, nil; joined != nil {
			joined()
		}
	}
}

// authorize reserves money for the caller's stay in a conference.
func (c *call) authorize(ctx context.Context, p store.Participant) error {
	switch {
	case !c.room.Kept():
		return nil // the account pays for the call, and for nothing else
	case c.stay != nil: // it pays for the call already
		return c.stay.Enter(ctx, p)
	}
	stay, err := c.engine.config.Billing.AuthorizeStay(ctx, p, c.number, c.room.Name)
	if err == nil {
		c.stay = stay
	}
	return err
}

// void takes authorize back: the caller did not get into the conference.
func (c *call) void(cause store.ReleaseCause) {
	if !c.room.Kept() {
		return
	}
	if c.stay.Participant.CalledOut {
		ctx, cancel := c.within()
		defer cancel()
		c.stay.Exit(ctx)
		return
	}
	c.stay.Void(c.now(), cause)
	c.stay = nil
}

// CallOut calls somebody whom a conference wants in, and tells who asks what comes of it. It does not wait.
func (e *Engine) CallOut(want conference.CallOut) {
	e.gone.Add(1)
	go func() {
		defer e.gone.Done()
		_ = contain.Do("call out", e.config.Logger, func() error { e.callOut(want); return nil })
	}()
}

func (e *Engine) callOut(want conference.CallOut) {
	in := Invitation{Room: want.Room, Number: want.Number, By: "the room", Inviter: want.Name, Told: want.Failed, Over: want.Over}
	if want.By != "" {
		in.By = "participant " + string(want.By)
	}
	if want.Say != nil {
		in.Told = func(cause store.ReleaseCause) {
			if words, known := notInvited[cause]; known {
				want.Say(words)
			}
		}
	}
	if n := e.config.Country.Read(want.Caller); n.Known() {
		in.InviterNumber = n.Key()
	}
	ctx, cancel := e.forStore(context.Background())
	defer cancel()
	if user, is := e.userAt(ctx, want.Room.Forward.Contact, want.Room.CustomerID); is {
		e.ringUser(ctx, in, want.Caller, user)
		return
	}
	if edge, behind := e.edge(); behind && want.Room.Forward.Contact != "" {
		e.ringAll(ctx, in, want.Caller, map[*registrar.Binding]store.Place{nil: edge})
		return
	}
	if want.Room.Forward.Contact != "" {
		e.callContact(in, want.Caller)
		return
	}
	if _, err := e.Invite(ctx, in); err != nil {
		e.config.Logger.Info("nobody is called into the conference", "room", want.Room.ID, "by", in.By, "reason", err)
		if want.Say != nil {
			want.Say(notCallable(err))
		}
		if want.Failed != nil {
			want.Failed(whyNotCalled(err))
		}
	}
}

// notInvited is what a moderator hears of a call that did not lead into the conference. Who has hung up
// there, or was in, is heard to leave.
var notInvited = map[store.ReleaseCause]prompt.ID{store.CauseBusy: prompt.CalledBusy, store.CauseNoAnswer: prompt.CalledNoAnswer,
	store.CauseDeclined: prompt.CalledDeclined, store.CauseNoInput: prompt.CalledDeclined, store.CauseNoNumber: prompt.CalledNoNumber, store.CauseError: prompt.CalledFailed}

// notCallable is what a moderator hears of a call that is not made.
func notCallable(err error) prompt.ID {
	switch {
	case errors.Is(err, ErrEmergency):
		return prompt.NoEmergency
	case errors.Is(err, ErrNodeBusy) || !store.Answered(err) && !errors.Is(err, billing.ErrNotCallable) && !errors.Is(err, billing.ErrTooDear) && !errors.Is(err, ErrNoRoute):
		return prompt.CalledFailed
	}
	return prompt.NotCallable
}

package callflow

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/office/codes"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/messaging"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

type userSettings struct {
	forwarding *usersettings.Forwarding
	speedDials *usersettings.SpeedDials
	groups     *groups.State
}

// registerUserSettings gives a node forwarding, speed dials, messages in calls, and a mailbox that can be told from a phone.
func (n *testNode) registerUserSettings(trail codes.Trail) error {
	e := n.engine
	state, err := officestate.Open(officestate.Config{Clock: e.Node.Clock, Logger: e.Node.Logger})
	n.forwarding, n.speedDials = usersettings.NewForwarding(state), usersettings.NewSpeedDials(state)
	n.groups = groups.New(state, e.Node.Activity, e.Node.Clock)
	e.Dialer.Forwarding, e.Dialer.SpeedDials, e.Dialer.Groups = n.forwarding, n.speedDials, n.groups
	e.Register(store.ApplicationForwarding, codes.NewForwarding(n.forwarding, e.Dialer, e.Directory, keyOfCat{}, trail))
	e.Node.InDialog.Message = messaging.NewInCall(e.Members).Serve
	e.Register(store.ApplicationVoiceMail, tracingMailbox{})
	return err
}

// keyOfCat says that only the phone of cat has a key with a lamp.
type keyOfCat struct{}

func (keyOfCat) HasDoNotDisturb(_ *call.Call, _ store.CustomerID, u store.SIPUser) bool {
	return u.Username == "cat"
}

// tracingMailbox answers, and traces whose mailbox is wanted and why.
type tracingMailbox struct{ call.NopPart }

func (m tracingMailbox) Accept(_ context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	c.Step("mailbox", call.OK, "mailbox of "+c.Target.Feature.Argument+", "+c.Party.Diversions[0].Reason)
	return call.Acceptance{App: m}, nil
}

func (tracingMailbox) Restore(*call.Call, *call.Checkpoint) (call.App, error) {
	return nil, errors.ErrUnsupported
}

func (tracingMailbox) Start() {}

func (o *office) user(name string) store.SIPUser {
	u, err := o.store.SIPUser(o.ctx, "test", name)
	o.must(err)
	return u
}

func (o *office) settings() *usersettings.Forwarding { return o.nodes["b"].forwarding }

func (o *office) forwards(name string, when dialplan.ForwardCondition, to string) {
	o.must(o.settings().Forward(o.room.CustomerID, o.user(name), when, to))
}

func (o *office) editOffice(edit func(*store.Office)) {
	_, err := o.store.EditOffice(o.ctx, o.room.CustomerID, func(s *store.Office) error { edit(s); return nil })
	o.must(err)
}

// arrives expects the next call at a station, and ends it.
func (o *office) arrives(calls <-chan arrival, station, shown, reason string) {
	o.Helper()
	a := o.next(calls)
	if diversions := strings.Join(a.header("Diversion"), ","); a.at != station || a.shown != shown || !strings.Contains(diversions, reason) {
		o.Errorf("%s rang, and saw %q with %q; want %s, %q and %q", a.at, a.shown, diversions, station, shown, reason)
	}
	o.eventually("all legs are answered", func() bool {
		return o.nodes["b"].engine.Node.Calls.Find(func(c *call.Call) bool { return c.Live() == nil || c.Live().AnsweredAt.IsZero() }) == nil
	})
	o.must(a.dialog.Hangup(o.ctx, signaling.Reason{}))
	o.nothingLeft()
}

// unavailable makes dan a user who takes no calls, in the ways that the test names.
var unavailable = map[string]struct {
	prepare func(t *testing.T, o *office)
	when    dialplan.ForwardCondition
	reason  string
	status  int // without forwarding and mailbox; 0 if the phone would ring on
}{
	"busy":     {func(t *testing.T, o *office) { o.addDan(t).refusal.Store(486) }, dialplan.ForwardBusy, "user-busy", 486},
	"declines": {func(t *testing.T, o *office) { o.addDan(t).refusal.Store(603) }, dialplan.ForwardBusy, "user-busy", 603},
	"do not disturb": {func(t *testing.T, o *office) {
		o.addDan(t)
		o.must(o.settings().SetDoNotDisturb(o.room.CustomerID, o.user("dan"), true))
	}, dialplan.ForwardBusy, "user-busy", 486},
	"no answer": {func(_ *testing.T, o *office) { o.deskPhone("dan", "") }, dialplan.ForwardNoAnswer, "no-answer", 0},
	"unregistered": {func(_ *testing.T, o *office) {
		dan := o.user("cat")
		dan.Username = "dan"
		o.must(o.store.PutSIPUser(o.ctx, dan))
	}, dialplan.ForwardUnregistered, "unavailable", 480},
}

func (o *office) addDan(t *testing.T) *station {
	return o.station(t, "dan", o.calls).register(store.SIPUser{AccountID: o.room.AccountID})
}

// A call goes to the forwarding of its own condition, or else to the mailbox if that is on, or else fails.
func TestUnansweredCalls(t *testing.T) {
	t.Parallel()
	for name, c := range unavailable {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			c.prepare(t, o)
			o.editOffice(func(s *store.Office) { s.RingTime = time.Second })
			for _, other := range []dialplan.ForwardCondition{dialplan.ForwardBusy, dialplan.ForwardNoAnswer, dialplan.ForwardUnregistered} {
				if other != c.when {
					o.forwards("dan", other, "cat")
				}
			}
			if c.status != 0 {
				if _, status := o.bob.dials(o.ctx, "dan"); status != c.status {
					t.Errorf("without a mailbox: %d", status)
				}
			}
			o.editOffice(func(s *store.Office) { s.VoiceMail = true })
			dialog, status := o.bob.dials(o.ctx, "dan")
			if status != 200 {
				t.Fatalf("with a mailbox: %d", status)
			}
			o.must(dialog.Hangup(o.ctx, signaling.Reason{}))
			o.eventually("the mailbox has answered", func() bool { return o.traced("mailbox of dan, " + c.reason) })
			o.nothingLeft()

			o.forwards("dan", c.when, "cat")
			o.bob.dials(o.ctx, "dan")
			o.arrives(o.calls, "cat", "Bob bob via dan", "reason="+c.reason)
		})
	}
}

func TestForwardingOfAllCalls(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const viaNumber = " via +" + bobsNumber
	o.forwards("bob", dialplan.ForwardAlways, personNumber)
	before := o.account(o.room.AccountID).Balance
	o.eveCalls(bobsNumber)
	o.arrives(o.calls, "carrier", "Eve "+evesNumber[1:]+" via "+bobsNumber+" via "+bobsNumber, "reason=unconditional")
	o.eventually("the forwarder has paid", func() bool { return o.account(o.room.AccountID).Balance == before-money.MustParse("0.05") })

	t.Log("a forwarding that is refused counts as not set")
	o.setState("at its limit")
	o.eveCalls(bobsNumber)
	o.arrives(o.atBob, "bob", "Eve "+evesNumber+viaNumber, "")
	o.setState("fine")
	o.forwards("cat", dialplan.ForwardAlways, personNumber) // without the right to call out
	o.bob.dials(o.ctx, "cat")
	o.arrives(o.calls, "cat", "Bob bob", "")

	t.Log("a loop ends at the last user before it closes")
	o.forwards("bob", dialplan.ForwardAlways, "cat")
	for _, back := range []string{"bob", "+" + bobsNumber} {
		o.forwards("cat", dialplan.ForwardAlways, back)
		o.eveCalls(bobsNumber)
		o.arrives(o.calls, "cat", "Eve "+evesNumber+" via bob"+viaNumber, "")
	}

	t.Log("the colleague who takes the calls gets through")
	o.cat.dials(o.ctx, "bob")
	o.arrives(o.atBob, "bob", "cat", "")
}

func TestWhereForwardingApplies(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.editOffice(func(s *store.Office) { s.VoiceMail = true })
	o.forwards("bob", dialplan.ForwardAlways, "cat")
	// outcome calls bob, and returns the station that answers, or the cause of the failure.
	outcome := func(in outbound.Invitation) string {
		failed := make(chan store.Ending, 1)
		in.To, in.OnOutcome = dialplan.User("bob"), func(e store.Ending) { failed <- e }
		_, err := o.nodes["b"].engine.Dialer.Invite(o.ctx, in)
		o.must(err)
		var a arrival
		select {
		case a = <-o.calls:
		case a = <-o.atBob:
		case e := <-failed:
			return string(e.Cause)
		case <-o.ctx.Done():
			return "nothing"
		}
		o.eventually("the call is answered", func() bool {
			return o.nodes["b"].engine.Node.Calls.Find(func(c *call.Call) bool { return c.Live() == nil || c.Live().AnsweredAt.IsZero() }) == nil
		})
		o.must(a.dialog.Hangup(o.ctx, signaling.Reason{}))
		o.nothingLeft()
		return a.at
	}
	for _, doNotDisturb := range []bool{false, true} {
		o.must(o.settings().SetDoNotDisturb(o.room.CustomerID, o.user("bob"), doNotDisturb))
		member := map[bool]string{false: "bob", true: "busy"}[doNotDisturb]
		for name, c := range map[string]struct {
			in   outbound.Invitation
			want string
		}{
			"a dial-out":     {outbound.Invitation{Room: conference.Spec{Room: o.room}}, "cat"},
			"one of several": {outbound.Invitation{Room: conference.Spec{Room: o.room}, Parallel: true}, member},
			"a ring-back":    {outbound.Invitation{Room: conference.Spec{Room: o.room}, Delivery: outbound.DeliverBack}, "bob"},
		} {
			if got := outcome(c.in); got != c.want {
				t.Errorf("%s, do not disturb %v: %s, want %s", name, doNotDisturb, got, c.want)
			}
		}
	}
	o.forwards("bob", dialplan.ForwardAlways, "*99bob")
	bridge := outbound.TwoPartyRoom(o.account(o.room.AccountID), "click", "here")
	bridge.Calls = []string{personNumber[1:]}
	for name, in := range map[string]outbound.Invitation{"a room": {Room: conference.Spec{Room: o.room}}, "a click to call": {Room: bridge, Role: store.RoleModerator}} {
		if got := outcome(in); got != "busy" {
			t.Errorf("%s must not reach a mailbox: %s", name, got)
		}
	}
}

func TestForwardingCodes(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	customer := o.room.CustomerID
	dial := func(phone *station, code, step string) {
		t.Helper()
		dialog, status := phone.dials(o.ctx, code)
		if status != 200 {
			t.Fatalf("%s: %d", code, status)
		}
		o.must(dialog.Hangup(o.ctx, signaling.Reason{}))
		o.eventually(code+" has traced "+step, func() bool { return o.traced(step) })
		o.nothingLeft()
	}
	dial(o.bob, "*72"+personNumber, "always to "+personNumber)
	dial(o.bob, "*90cat", "busy to cat")
	dial(o.bob, "*73", "always off")
	dial(o.bob, "*78", "do not disturb on")
	dial(o.bob, "*78", "do not disturb on")
	o.must(o.settings().SetDoNotDisturb(customer, o.user("cat"), true))
	dial(o.cat, "*78", "do not disturb off")
	dial(o.cat, "*92"+personNumber, "may not call outside numbers")
	dial(o.cat, "*92cat", "to itself")
	s, bob := o.settings(), o.user("bob")
	if always := s.Rule(customer, bob, dialplan.ForwardAlways); always != (usersettings.ForwardRule{To: personNumber}) ||
		!s.DoNotDisturb(customer, bob) ||
		s.Destination(customer, bob, dialplan.ForwardBusy) != "cat" || s.Destination(customer, o.user("cat"), dialplan.ForwardNoAnswer) != "" {
		t.Errorf("the settings are not those that were dialled; always: %+v", always)
	}
	target, err := o.nodes["b"].engine.Dialer.Explain(o.ctx, outbound.Query{Dialled: "bob", User: "cat"})
	if want := "do not disturb is on, which counts as busy; busy: forwarded to cat"; err != nil || !strings.HasSuffix(target.String(), want) {
		t.Errorf("the explanation: %s, %v", target, err)
	}
}

func TestSpeedDialRedialAndCallingBack(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	if _, status := o.bob.dials(o.ctx, "*66"); status != 404 {
		t.Errorf("a redial before any call: %d", status)
	}
	o.must(o.nodes["b"].speedDials.Edit(o.room.CustomerID, o.user("bob"), map[string]string{"1": "cat"}))
	o.bob.dials(o.ctx, "*01")
	o.arrives(o.calls, "cat", "Bob bob", "")
	o.cat.dials(o.ctx, "bob") // as it was shown
	o.arrives(o.atBob, "bob", "cat", "")
	if _, status := o.cat.dials(o.ctx, "*01"); status != 404 {
		t.Errorf("another user's speed dial: %d", status)
	}
	dialog, _ := o.bob.dials(o.ctx, "*79") // a feature is not redialled
	o.must(dialog.Hangup(o.ctx, signaling.Reason{}))
	o.bob.dials(o.ctx, "*66")
	o.arrives(o.calls, "cat", "Bob bob", "")
}

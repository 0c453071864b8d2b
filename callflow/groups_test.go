package callflow

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/store"
)

// groupNumber is forwarded to the group with the extension 200.
const groupNumber = "5550803"

// putGroup adds a group of the first account. It is a ring group that rings all members unless the settings say otherwise.
func (f *firm) putGroup(name, extension string, s store.GroupSettings) store.Group {
	g := store.Group{
		ID: store.NewGroupID(), CustomerID: f.room.CustomerID, AccountID: f.room.AccountID, Name: name, Extension: extension, GroupSettings: s,
		CreatedAt: time.Now(),
	}
	if g.Kind == "" {
		g.Kind = store.GroupRing
	}
	if g.Strategy == "" {
		g.Strategy = store.RingAll
	}
	f.must(f.store.PutGroup(f.ctx, g))
	if extension == "200" {
		f.must(f.store.CreateAccessNumber(f.ctx, store.AccessNumber{
			ID: store.NewAccessNumberID(), Number: groupNumber, Application: store.ApplicationForward, CodeSpace: groupNumber, Language: "en",
			CustomerID: f.room.CustomerID, Forwarding: store.Forwarding{AccountID: f.room.AccountID, Contact: "sip:200@test"},
		}))
	}
	return g
}

func (f *firm) user(name string) store.SIPUser {
	u, err := f.store.SIPUser(f.ctx, "test", name)
	f.must(err)
	return u
}

func (f *firm) dialer() *outbound.Dialer { return f.nodes["a"].engine.Dialer }

// registered returns a line that rings for its user.
func (f *firm) registered(user string) *firmLine {
	l := f.line(user)
	l.expect()
	return l
}

func (l *firmLine) hasNotRung() {
	l.Helper()
	if len(l.rang) > 0 {
		l.Errorf("the phone of %s has rung", l.user)
	}
}

// answers takes the next call, which must be that of the caller.
func (l *firmLine) answers(caller *firmLine) {
	l.Helper()
	l.awaitRing()
	l.lift()
	l.talksTo(caller)
}

func TestRingGroupRingsAllMembers(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.chargeIncoming()
	f.addUser("dan", f.room.AccountID)
	f.putGroup("Front Desk", "200", store.GroupSettings{Members: []string{"ann", "bob", "cat", "dan", "sam"}})
	stranger := f.strangerLine()
	stranger.expect()
	stranger.isRefused(404, "200")
	f.must(f.nodes["a"].forwarding.Forward(f.room.CustomerID, f.user("bob"), dialplan.ForwardAlways, personNumber))
	f.must(f.nodes["a"].forwarding.SetDoNotDisturb(f.room.CustomerID, f.user("dan"), true))
	caller, ann, bob, dan := f.line(""), f.registered("ann"), f.registered("bob"), f.registered("dan")

	answered := caller.dial(groupNumber)
	ann.awaitRing()
	bob.answers(caller)
	f.must(<-answered)
	dan.hasNotRung()
	stranger.hasNotRung()
	bob.hangsUpOn(caller)
	f.paidOneIncomingCall()
}

func TestRingGroupRingsInOrder(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.addUser("dan", f.room.AccountID)
	f.putGroup("sales", "200", store.GroupSettings{Strategy: store.RingInOrder, Members: []string{"ann", "dan", "cat", "bob"}, RingTime: time.Second})
	caller, own, cat := f.line("ann"), f.registered("ann"), f.registered("cat")
	bob := f.registered("bob")
	answered := caller.dial("sales")
	cat.awaitRing()
	bob.awaitRing()
	if status := f.finalStatus(answered); status != 480 {
		t.Errorf("a call that nobody answers gets %d", status)
	}
	own.hasNotRung()
	f.nothingLeft()
}

func TestRingGroupPrefersTheLongestIdle(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.putGroup("sales", "200", store.GroupSettings{Strategy: store.RingLongestIdle, Members: []string{"bob", "cat"}})
	bob, cat := f.line("bob"), f.line("cat")
	_, unregister := bob.expect()
	cat.expect()
	first, second := f.line("ann"), f.line("ann")
	answered := first.dial("200")
	bob.answers(first)
	f.must(<-answered)
	cat.hasNotRung()
	first.hangsUpOn(bob)

	unregister()
	bob = f.registered("bob")
	answered = second.dial("200")
	cat.answers(second)
	f.must(<-answered)
	bob.hasNotRung()
}

// The fallbacks of two groups lead to each other, then to a mailbox, and then to an outside number.
func TestRingGroupFallsBack(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.putGroup("sales", "200", store.GroupSettings{Members: []string{"bob"}, Fallback: "201"})
	second := f.putGroup("second", "201", store.GroupSettings{Fallback: "sales"})
	f.line("ann").isRefused(480, "sales")

	second.Fallback = "*99bob"
	f.must(f.store.PutGroup(f.ctx, second))
	caller := f.line("ann")
	f.must(<-caller.dial("sales"))
	caller.hangUp(f.ctx)
	target, err := f.dialer().Explain(f.ctx, outbound.Query{Dialled: "200", User: "ann"})
	if text := target.String(); err != nil || !strings.Contains(text, "ring for 20s, together: bob (idle); a call that nobody takes goes to 201") {
		t.Errorf("the explanation is %q, %v", text, err)
	}
	for mailbox, want := range map[string]error{"*99bob": nil, "*99nobody": store.ErrInvalid} {
		q := outbound.Query{Dialled: mailbox, Account: f.room.AccountID, Forwarding: true}
		if _, err := f.dialer().Explain(f.ctx, q); !errors.Is(err, want) {
			t.Errorf("a fallback to %s: %v, want %v", mailbox, err, want)
		}
	}

	second.Fallback, second.AccountID = personNumber, f.bobsAccount
	f.must(f.store.PutGroup(f.ctx, second))
	caller, outside := f.line("ann"), f.registered("")
	answered := caller.dial("sales")
	outside.answers(caller)
	f.must(<-answered)
	caller.hangsUpOn(outside)
	if x := f.outsideCall(personNumber); x.AccountID != f.bobsAccount {
		t.Errorf("the group's account has not paid for its fallback: %+v", x)
	}
}

func TestWaysToARingGroup(t *testing.T) {
	t.Parallel()
	for name, call := range map[string]func(f *firm, caller *firmLine) (then func()){
		"a transfer": func(f *firm, caller *firmLine) func() {
			bob := f.line("bob")
			caller.calls(bob)
			statuses := bob.refer("sales@example.com")
			return func() { bob.notified(statuses, 200) }
		},
		"a forwarding": func(f *firm, caller *firmLine) func() {
			f.must(f.nodes["a"].forwarding.Forward(f.room.CustomerID, f.user("bob"), dialplan.ForwardUnregistered, "200"))
			answered := caller.dial(receptionNumber)
			return func() { f.must(<-answered) }
		},
		"a dial verb": func(f *firm, caller *firmLine) func() {
			f.scripted(store.Program{Script: `hooks: {/: [{verb: dial, target: [{type: user, name: sales}]}]}`})
			answered := caller.dial(scriptNumber)
			return func() { f.must(<-answered) }
		},
	} {
		for _, kind := range []store.GroupKind{store.GroupRing, store.GroupQueue} {
			t.Run(name+" to a "+string(kind)+", picked up", func(t *testing.T) {
				t.Parallel()
				f := newFirm(t)
				f.logIn(f.putGroup("sales", "200", store.GroupSettings{Kind: kind, Members: []string{"cat"}}), "cat")
				caller, cat, ann := f.line(""), f.registered("cat"), f.line("ann")
				then := call(f, caller)
				cat.awaitRing()
				f.onBoard("a", "cat", 1)
				f.must(<-ann.dial("**sales"))
				then()
				caller.talksTo(ann)
				f.hasCalls("a", 2)
				ann.hangsUpOn(caller)
			})
		}
	}
}

// A member that redirects or declines neither takes the call away, nor ends it for the others.
func TestMemberCannotTakeTheGroupsCall(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	calls := make(chan arrival, 1)
	redirecting, declining := f.station(t, "red", calls), f.station(t, "no", calls)
	redirecting.register(store.SIPUser{AccountID: f.room.AccountID}).redirectTo("sip:ann@test")
	declining.register(store.SIPUser{AccountID: f.room.AccountID}).refusal.Store(603)
	f.station(t, "ann", calls).register(store.SIPUser{AccountID: f.room.AccountID})
	bob, cat := f.deskPhone("bob", ""), f.deskPhone("cat", "")
	f.putGroup("Front Desk", "201", store.GroupSettings{Members: []string{"red", "no", "bob", "cat"}})
	defer f.callFromOutside(t, f.forwardTo("201"))()
	cat.gets("INVITE", "Diversion: <sip:Front%20Desk@test>")
	f.eventually("two members have refused", func() bool {
		return redirecting.redirected.Load() == 1 && f.nodes["b"].engine.Calls() == 3
	})
	close(bob.pickUp)
	cat.gets("CANCEL", "Reason: SIP;cause=200")
	if len(calls) > 0 {
		t.Error("a member's redirect has been followed")
	}
}

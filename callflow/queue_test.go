package callflow

import (
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/office/attendant"
	"github.com/conclave-voice/conclave/office/codes"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/queue"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

func (n *testNode) registerQueues() *queue.Application {
	e := n.engine
	offline := func(_ store.CustomerID, u store.SIPUser) bool {
		return len(e.Registrar.Bindings.Of(u.Username, e.Node.Clock.Now())) == 0
	}
	queues := queue.New(e.Node, e.Dialer, e.Directory, n.groups, queue.Agents{Offline: offline})
	e.Register(store.ApplicationQueue, queues)
	e.Register(store.ApplicationAgents, codes.Agents{Groups: n.groups, Directory: e.Directory})
	e.Register(store.ApplicationMenu, attendant.Application{Directory: e.Directory})
	return queues
}

func (f *firm) putQueue(name, extension string, s store.GroupSettings) store.Group {
	s.Kind = store.GroupQueue
	return f.putGroup(name, extension, s)
}

func (f *firm) logIn(g store.Group, users ...string) {
	for _, name := range users {
		f.must(f.nodes["a"].groups.SetLoggedIn(g, f.user(name), true))
	}
}

func (f *firm) hasStatus(g store.Group, user string, want groups.Status) {
	f.Helper()
	f.eventually(user+" is "+string(want), func() bool { return f.nodes["a"].groups.Status(g, f.user(user)) == want })
}

// waitsIn returns a new caller of a queue, which has been answered.
func (f *firm) waitsIn(g store.Group) *firmLine {
	f.Helper()
	caller := f.line("ann")
	f.must(<-caller.dial(g.Extension))
	return caller
}

func TestQueueServesCallersInOrder(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.addUser("dan", f.room.AccountID) // has no phone, and must cost no caller its turn
	support := f.putQueue("support", "200", store.GroupSettings{Strategy: store.RingInOrder, Members: []string{"dan", "bob", "cat"}})
	other := f.putQueue("other", "201", store.GroupSettings{Members: []string{"bob"}})
	first, cat := f.line(""), f.registered("cat")
	f.must(<-first.dial(groupNumber))
	second, third := f.waitsIn(other), f.waitsIn(support)
	first.hearsMusic(cat.handset)
	if waiting := f.onBoard("a", activity.Queue(support.ID), 2); waiting[0].Remote != outsideCaller || waiting[1].Remote != "ann" {
		t.Errorf("the callers: %+v", waiting)
	}
	f.findCall("a", func(c *call.Call) bool {
		return c.Live() != nil && c.Live().Queue == "support" && c.Live().From == outsideCaller
	})

	bob := f.line("bob")
	_, unregister := bob.expect()
	f.logIn(support, "dan", "bob")
	f.logIn(other, "bob")
	for _, caller := range []*firmLine{first, second, third} {
		bob.answers(caller)
		bob.hasNotRung()
		unregister()
		next := f.line("bob")
		_, unregister = next.expect()
		caller.hangUp(f.ctx)
		bob.awaitBye()
		bob = next
	}
	cat.hasNotRung()
	f.nothingLeft()
}

func TestAgentCodes(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	support := f.putQueue("support", "200", store.GroupSettings{Members: []string{"bob", "cat"}})
	other := f.putQueue("other", "201", store.GroupSettings{Members: []string{"bob"}})
	f.putGroup("sales", "202", store.GroupSettings{Members: []string{"ann"}})
	f.line("ann").isRefused(404, "*54")
	f.line("cat").isRefused(404, "*54201")
	f.strangerLine().isRefused(404, "*54200")
	for _, step := range []struct {
		code           string
		support, other groups.Status
	}{{"*54", groups.Idle, groups.Idle}, {"*55201", groups.Idle, groups.LoggedOut}} {
		bob := f.line("bob")
		f.must(<-bob.dial(step.code))
		bob.awaitBye()
		f.hasStatus(support, "bob", step.support)
		f.hasStatus(other, "bob", step.other)
	}
	f.hasStatus(support, "cat", groups.LoggedOut)
}

func TestQueueMovesOnToTheNextAgent(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.chargeIncoming()
	support := f.putQueue("support", "200", store.GroupSettings{
		Strategy: store.RingInOrder, Members: []string{"bob", "cat"}, RingTime: 2 * time.Second, WrapUp: time.Minute,
	})
	f.logIn(support, "bob", "cat")
	caller, bob, cat := f.line(""), f.registered("bob"), f.registered("cat")
	f.must(<-caller.dial(groupNumber))
	bob.awaitRing()
	cat.hasNotRung()
	cat.answers(caller)
	f.hasCalls("a", 2)
	f.hasStatus(support, "cat", groups.Busy)
	cat.hangsUpOn(caller)
	f.hasStatus(support, "cat", groups.WrapUp)
	f.hasStatus(support, "bob", groups.Idle)
	f.paidOneIncomingCall()
}

func TestQueueOverflows(t *testing.T) {
	t.Parallel()
	t.Run("it is full", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		support := f.putQueue("support", "200", store.GroupSettings{MaxWaiting: 1})
		f.waitsIn(support)
		f.line("bob").isRefused(486, "support")
		support.Fallback = "cat"
		f.must(f.store.PutGroup(f.ctx, support))
		caller, cat := f.line("bob"), f.registered("cat")
		answered := caller.dial("support")
		cat.answers(caller)
		f.must(<-answered)
	})
	t.Run("the longest wait is over", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		cat := f.registered("cat")
		caller := f.waitsIn(f.putQueue("support", "200", store.GroupSettings{MaxWait: time.Second, Fallback: "cat"}))
		cat.answers(caller)
		f.hasCalls("a", 2)
		cat.hangsUpOn(caller)
	})
	t.Run("there is no fallback", func(t *testing.T) {
		testenv.Long(t) // recognizing a prompt behind two mixers needs a machine that keeps time
		t.Parallel()
		f := newFirm(t)
		f.putQueue("support", "200", store.GroupSettings{MaxWait: time.Second})
		ear := f.ear()
		caller := &firmLine{handset: f.handset(0, ear.port), firm: f}
		f.must(<-caller.dial(groupNumber))
		ear.hearsSaid(promptSound(t, prompt.Goodbye)) // instead of the rest of the music
		caller.awaitBye()
		f.nothingLeft()
	})
	t.Run("the fallback fails", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		f.waitsIn(f.putQueue("support", "200", store.GroupSettings{MaxWait: time.Second, Fallback: "cat"})).awaitBye()
		f.nothingLeft()
	})
	t.Run("it is removed", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		support := f.putQueue("support", "200", store.GroupSettings{})
		caller := f.waitsIn(support)
		f.must(f.store.DeleteGroup(f.ctx, store.Scope{}, support.ID))
		caller.awaitBye()
		f.nothingLeft()
	})
}

func TestCallerLeavesTheQueue(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	support := f.putQueue("support", "200", store.GroupSettings{Members: []string{"bob"}})
	f.logIn(support, "bob")
	bob := f.registered("bob")
	caller := f.waitsIn(support)
	bob.awaitRing()
	caller.hangUp(f.ctx)
	f.onBoard("a", activity.Queue(support.ID), 0)
	f.nothingLeft()

	_, err := f.dialer().Invite(f.ctx, outbound.Invitation{Room: conference.Spec{Room: f.room}, To: dialplan.User("support")})
	if !errors.Is(err, store.ErrInvalid) {
		t.Errorf("a room calls a queue: %v", err)
	}
}

// Two nodes may both see an agent idle. The node of its phone rings for only one of them.
func TestAgentGetsOneOfferAtATime(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	support := f.putQueue("support", "200", store.GroupSettings{Members: []string{"bob"}})
	bob, outcomes := f.registered("bob"), make(chan store.Ending, 2)
	for range 2 {
		room := outbound.TwoPartyRoom(f.editAccount(store.AccountEdit{}), "", "here")
		in := outbound.Invitation{Room: room, To: dialplan.User(support.Name), Over: f.ctx.Done(), OnOutcome: func(e store.Ending) { outcomes <- e }}
		in.OfferTo([]store.SIPUser{f.user("bob")})
		in.ClaimBy("", func() bool { return false })
		_, err := f.dialer().Invite(f.ctx, in)
		f.must(err)
	}
	if e := receive(f, outcomes, "an offer is refused"); e.Cause != store.CauseBusy {
		t.Errorf("the second offer ends with %+v", e)
	}
	bob.awaitRing()
	bob.hasNotRung()
}

// The place in line is in the checkpoint.
func TestWaitingCallerFailsOver(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	support := f.putQueue("support", "200", store.GroupSettings{})
	caller := f.waitsIn(support)
	before := f.onBoard("a", activity.Queue(support.ID), 1)[0]
	caller.hearsMusic(f.line("bob").handset)
	f.moveCall(f.findCall("a", func(c *call.Call) bool { return c.Outgoing() && c.Row.To == "support" }).Row.ID, "c")
	if after := f.onBoard("c", activity.Queue(support.ID), 1)[0]; !after.Since.Equal(before.Since) || after.Remote != before.Remote {
		t.Errorf("the queue had %+v, and has %+v", before, after)
	}
	f.onBoard("a", activity.Queue(support.ID), 0)
}

func TestAWaitingCallerIsClaimedOnceAtItsNewNode(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	support := f.putQueue("support", "200", store.GroupSettings{})
	f.waitsIn(support).hearsMusic(f.line("bob").handset)
	toQueue := f.findCall("a", func(c *call.Call) bool { return c.Outgoing() && c.Row.To == "support" })
	bridge := toQueue.Live().Room
	f.moveCall(toQueue.Row.ID, "c")
	waiting := f.onBoard("c", activity.Queue(support.ID), 1)[0].Call
	claim := func(bridge store.RoomID) bool {
		return f.nodes["c"].engine.Dialer.Rung(outbound.Rung{Answered: true, Claim: &outbound.Claim{Call: waiting, Bridge: bridge}})
	}
	f.eventually("the caller is granted", func() bool {
		if claim(store.NewRoomID()) {
			t.Fatal("the agent of another bridge has got the caller")
		}
		return claim(bridge)
	})
	if claim(bridge) {
		t.Error("a second agent has got the caller")
	}
}

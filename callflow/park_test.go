package callflow

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
)

// onBoard waits until a user or a slot has so many dialogs at a node, and returns them.
func (f *firm) onBoard(node, name string, n int) (dialogs []activity.Dialog) {
	f.Helper()
	f.eventually("the board shows the calls of "+name, func() bool {
		dialogs = f.nodes[node].engine.Node.Activity.Of(activity.Party{Customer: f.room.CustomerID, Name: name})
		return len(dialogs) == n
	})
	return dialogs
}

func (f *firm) changeOffice(edit func(*store.Office)) {
	_, err := f.store.EditOffice(f.ctx, f.room.CustomerID, func(o *store.Office) error { edit(o); return nil })
	f.must(err)
}

func (f *firm) hasCalls(node string, n int) {
	f.Helper()
	f.eventually("no further call is left", func() bool { return f.nodes[node].engine.Calls() == n })
}

func (l *firmLine) parks(slot string) {
	l.Helper()
	l.notified(l.refer(slot+"@example.com"), 200)
	l.awaitBye()
}

// finalStatus returns the response to a call of firmLine.dial.
func (f *firm) finalStatus(result <-chan error) int {
	f.Helper()
	err := <-result
	if refused, is := errors.AsType[*signaling.StatusError](err); is {
		return refused.Status
	}
	f.must(err)
	return 200
}

func (l *firmLine) isRefused(want int, number string, headers ...signaling.Header) {
	l.Helper()
	if got := l.firm.finalStatus(l.dial(number, headers...)); got != want {
		l.Errorf("%s dials %s %v and gets %d, want %d", l.user, number, headers, got, want)
	}
}

// race has lines of a user dial at once, and returns the only one that is answered.
func (f *firm) race(user, number string, lines int) (winner *firmLine) {
	f.Helper()
	results := map[*firmLine]<-chan error{}
	for range lines {
		results[f.line(user)] = nil
	}
	for l := range results {
		results[l] = l.dial(number)
	}
	for l, result := range results {
		switch status := f.finalStatus(result); {
		case status == 200 && winner == nil:
			winner = l
		case status != 486 && status != 404:
			f.Fatalf("a further line gets %d", status)
		}
	}
	if winner == nil {
		f.Fatal("no line has got the call")
	}
	return winner
}

// strangerLine returns a phone of another customer.
func (f *firm) strangerLine() *firmLine {
	other := f.editAccount(store.AccountEdit{})
	other.ID, other.CustomerID, other.Name = store.NewAccountID(), store.NewCustomerID(), "stranger"
	f.must(f.store.CreateCustomer(f.ctx, store.Customer{ID: other.CustomerID, Name: "Stranger", CreatedAt: time.Now()}))
	f.must(f.store.CreateAccount(f.ctx, other, "test"))
	f.addUser("sam", other.ID)
	return f.line("sam")
}

// chargeIncoming makes the first minute of a call to a number cost 0.02.
func (f *firm) chargeIncoming() {
	price := store.Price{PerMinute: money.MustParse("0.02"), First: time.Minute, Next: time.Minute}
	tariff := f.editAccount(store.AccountEdit{}).TariffID
	f.must(f.store.PutRate(f.ctx, store.Rate{TariffID: tariff, Service: store.ServiceIncoming, Price: price}))
}

func (f *firm) paidOneIncomingCall() {
	f.Helper()
	f.eventually("the account has paid for one call", func() bool {
		account := f.editAccount(store.AccountEdit{})
		return account.Balance == 100*money.Unit-money.MustParse("0.02") && account.Reserved == 0
	})
}

// A retrieved call is an ordinary one: it has two legs however often it was parked, and its charge has run on.
func TestParkAndRetrieve(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.chargeIncoming()
	caller, bob, stranger := f.line(""), f.line("bob"), f.strangerLine()
	f.line("ann").isRefused(404, "*701")
	caller.calls(bob)
	bob.parks("*701")
	caller.hearsMusic(bob.handset)
	if d := f.onBoard("a", activity.Slot("1"), 1)[0]; !d.Answered || d.Remote != outsideCaller {
		t.Errorf("the slot's dialog: %+v", d)
	}
	stranger.isRefused(404, "*701")

	ann := f.race("ann", "*701", 3)
	caller.talksTo(ann)
	f.onBoard("a", activity.Slot("1"), 0)
	ann.parks("*701")
	cat := f.line("cat")
	f.must(<-cat.dial("*701"))
	caller.talksTo(cat)
	f.hasCalls("a", 2)
	cat.hold()
	caller.hearsMusic(cat.handset)
	cat.hangsUpOn(caller)
	f.paidOneIncomingCall()
}

func TestBlockEndsAParkedCall(t *testing.T) {
	t.Parallel()
	for name, block := range map[string]func(*firm){
		"at one node": func(f *firm) { f.editAccount(store.AccountEdit{Blocked: new(true), EndsCalls: true}) },
		"the slot's leg ends first": func(f *firm) {
			c := f.findCall("a", func(c *call.Call) bool { return c.Outgoing() && c.Live().Hairpin != "" })
			c.Do(func() { c.Release(store.CauseBlocked) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFirm(t)
			f.chargeIncoming()
			caller, cat := f.line(""), f.line("cat")
			caller.calls(cat)
			cat.parks("*701")
			caller.hearsMusic(cat.handset)
			block(f)
			caller.awaitBye()
			f.paidOneIncomingCall()
			records := f.xdrs()
			x := records[slices.IndexFunc(records, func(x store.XDR) bool { return x.Amount != 0 })]
			var row store.Call
			f.eventually("the call's record is complete", func() bool {
				row, _, _ = f.store.Call(f.ctx, store.Scope{}, x.CallID)
				return !row.EndedAt.IsZero()
			})
			if x.Cause != store.CauseBlocked || row.Cause != store.CauseBlocked {
				t.Errorf("the usage record has the cause %s, and the call's record %s", x.Cause, row.Cause)
			}
		})
	}
}

// The bridge of a dial verb has only two seats, and its caller's verbs must not go on.
func TestParkWithinADial(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.scripted(store.Program{Script: `hooks: {/: [{verb: dial, target: [{type: user, name: bob}]}]}`})
	caller, bob, ann := f.line(""), f.line("bob"), f.line("ann")
	bob.expect()
	f.must(<-caller.dial(scriptNumber))
	bob.awaitRing()
	bob.lift()
	bob.parks("*709")
	f.must(<-ann.dial("*709"))
	caller.talksTo(ann)
	ann.hangsUpOn(caller)
}

func TestOccupiedSlotRefusesATransfer(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	first, second, bob, cat := f.line(""), f.line("ann"), f.line("bob"), f.line("cat")
	first.calls(bob)
	second.calls(cat)
	bob.parks("*705")
	cat.notified(cat.refer("*705@example.com"), 486)
	cat.hearsAnew(second.tone)

	first.hangUp(f.ctx)
	f.onBoard("a", activity.Slot("5"), 0)
	second.parks("*705") // the party that has made the call
	cat.hangUp(f.ctx)
	f.nothingLeft()
}

func TestParkByAttendedTransfer(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.changeOffice(func(o *store.Office) { o.Codes = map[store.Feature]string{store.FeaturePark: "80"} })
	caller, bob1, bob2, ann := f.line(""), f.line("bob"), f.line("bob"), f.line("ann")
	caller.calls(bob1)
	bob1.hold()
	f.eventually("the board has the hold", func() bool { return f.onBoard("a", "bob", 1)[0].Holds })
	f.must(<-bob2.dial("802"))
	f.eventually("the node has the ACK", func() bool { return f.onBoard("a", "bob", 2)[1].Answered })
	bob1.notified(bob1.refer(bob2.replaces()), 200)
	bob1.awaitBye()
	bob2.awaitBye()

	parked := f.onBoard("a", activity.Slot("2"), 1)[0]
	ann.isRefused(486, "x", replacesHeader(parked.SIPCallID, parked.LocalTag, parked.RemoteTag+";early-only"))
	f.must(<-ann.dial("x", replacesHeader(parked.SIPCallID, parked.LocalTag, parked.RemoteTag)))
	caller.talksTo(ann)
	caller.hangsUpOn(ann)
}

func TestParkedCallRingsBack(t *testing.T) {
	t.Parallel()
	// The phone that has parked the call is no longer registered, and another one is.
	begin := func(t *testing.T, ringTime time.Duration) (f *firm, caller, bob *firmLine) {
		f = newFirm(t)
		f.changeOffice(func(o *store.Office) { o.ParkTime, o.RingTime = time.Second, ringTime })
		caller, parker, bob := f.line(""), f.line("bob"), f.line("bob")
		caller.calls(parker)
		bob.expect()
		parker.parks("*701")
		bob.awaitRing()
		if bob.caller != outsideCaller {
			t.Errorf("the ring-back is from %q", bob.caller)
		}
		return f, caller, bob
	}
	t.Run("the parker answers", func(t *testing.T) {
		t.Parallel()
		f, caller, bob := begin(t, 0)
		bob.lift()
		caller.talksTo(bob)
		f.hasCalls("a", 2)
		bob.hangsUpOn(caller)
	})
	for _, code := range []string{"*701", "**bob"} {
		t.Run("a colleague dials "+code, func(t *testing.T) {
			t.Parallel()
			f, caller, _ := begin(t, 0)
			ann := f.line("ann")
			f.onBoard("a", "bob", 1)
			f.must(<-ann.dial(code))
			caller.talksTo(ann)
			f.hasCalls("a", 2)
			ann.hangsUpOn(caller)
		})
	}
	t.Run("nobody answers", func(t *testing.T) {
		t.Parallel()
		f, caller, bob := begin(t, time.Second)
		bob.awaitRing()
		caller.hangUp(f.ctx)
		f.onBoard("a", activity.Slot("1"), 0)
		f.nothingLeft()
	})
}

// The slot, the parker and the deadline are in the checkpoint.
func TestParkedCallFailsOver(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newFirm(t)
	f.changeOffice(func(o *store.Office) { o.ParkTime = 3 * time.Second })
	caller, parker, bob := f.line(""), f.line("bob"), f.line("bob")
	caller.calls(parker)
	parker.parks("*703")
	before := f.onBoard("a", activity.Slot("3"), 1)[0]
	f.moveCall(f.findCall("a", func(c *call.Call) bool { return c.Outgoing() && c.Row.To == "*703" }).Row.ID, "c")
	if after := f.onBoard("c", activity.Slot("3"), 1)[0]; !after.Since.Equal(before.Since) || after.Remote != before.Remote {
		t.Errorf("the slot had %+v, and has %+v", before, after)
	}
	f.onBoard("a", activity.Slot("3"), 0)
	at := "sip:" + f.nodes["c"].sip.Addrs()[0].Addr.String()
	_, err := bob.sip.Registration(signaling.DialRequest{Target: at,
		Credentials: &signaling.Credentials{Username: "bob", Password: firmPassword}}).Renew(f.ctx)
	f.must(err)
	bob.awaitRing()
	bob.lift()
	caller.talksTo(bob)
	bob.hangsUpOn(caller)
}

func TestRoomCannotBeParked(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	ann := f.line("ann")
	f.askForPasswords(testNumber)
	f.must(<-ann.dial(testNumber))
	ann.sendKeys(f.room.HostCode + "#")
	f.entered("a", 1)
	f.eventually("she moderates", func() bool { return slices.Equal(f.rolesInTheRoom(), []store.Role{store.RoleModerator}) })
	ann.notified(ann.refer("*701@example.com"), 403)
}

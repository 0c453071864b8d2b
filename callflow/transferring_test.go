package callflow

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// The target is shown the transferee, and the transferor stays until the target answers. The transferor's account pays.
func TestBlindTransfer(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		transferee, target string // users; empty for an outside phone
		calling            bool   // the transferor has made the call
		number             string // by which the target is reached, if not by its name
		shown              string
	}{
		"an outside caller to a user":   {target: "cat", shown: outsideCaller},
		"an outside caller to outside":  {shown: outsideCaller},
		"a called colleague to a user":  {transferee: "ann", calling: true, target: "cat", shown: "ann"},
		"an outside callee to a user":   {calling: true, target: "cat", shown: personNumber},
		"a colleague to an own number":  {transferee: "ann", target: "cat", number: catsNumber, shown: "ann"},
		"a called colleague to outside": {transferee: "ann", calling: true, shown: testNumber},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFirm(t)
			bob, transferee, target := f.line("bob"), f.line(c.transferee), f.line(c.target)
			bob.connect(transferee, c.calling)
			bob.hold()
			dial, _ := target.expect()
			if c.number != "" {
				dial = c.number
			}
			statuses := bob.refer(dial + "@example.com")
			target.awaitRing()
			if strings.TrimPrefix(target.caller, "+") != strings.TrimPrefix(c.shown, "+") || len(statuses) > 0 || len(bob.ended) > 0 {
				t.Errorf("the target is shown %q, want %q; %d NOTIFYs and %d BYEs", target.caller, c.shown, len(statuses), len(bob.ended))
			}
			target.lift()
			bob.awaitBye()
			if len(statuses) == 0 {
				t.Error("the BYE came before the NOTIFY")
			}
			bob.notified(statuses, 200)
			transferee.talksTo(target)
			target.hangsUpOn(transferee)
			if c.target == "" {
				if x := f.outsideCall(personNumber); x.AccountID != f.bobsAccount || x.Amount.String() != "0.05" {
					t.Errorf("the record of the new call: %+v", x)
				}
			}
		})
	}
}

// Each NOTIFY has the real status, and then the transferor takes the caller back.
func TestFailedTransferKeepsTheCall(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	bob, caller, carrier := f.line("bob"), f.line(""), f.refusingCarrier(t)
	caller.calls(bob)
	bob.hold()
	for _, status := range []int{486, 603, 410} {
		carrier.statuses <- status
		bob.notified(bob.refer(secondNumber+"@example.com;user=phone"), status)
	}
	for target, status := range map[string]int{
		"nobody@example.com": 404, "cat@example.com": 480, "cat@example.com;method=BYE": 403,
		"x@example.com?Replaces=1%3Bto-tag%3D2%3Bfrom-tag%3D3": 481, bob.replaces(): 403,
	} {
		bob.notified(bob.refer(target), status)
	}
	_, err := f.store.EditAccount(f.ctx, store.Scope{}, f.bobsAccount, store.AccountEdit{Settings: func(a *store.Account) {
		a.Calls.AtOnce = 0
	}})
	f.must(err)
	bob.notified(bob.refer(secondNumber+"@example.com"), 403)
	f.eventually("the trace says why", func() bool { return f.traced("limit of concurrent outbound calls") })
	bob.resume()
	bob.hearsAnew(caller.tone)
	caller.hears(bob.tone, true)
	bob.hangsUpOn(caller)
}

func TestWhoMayTransfer(t *testing.T) {
	t.Parallel()
	t.Run("an outside caller, and a user of another customer", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		other := f.editAccount(store.AccountEdit{})
		other.ID, other.CustomerID, other.Name = store.NewAccountID(), store.NewCustomerID(), "other"
		f.must(f.store.CreateCustomer(f.ctx, store.Customer{ID: other.CustomerID, Name: "Other", CreatedAt: time.Now()}))
		f.must(f.store.CreateAccount(f.ctx, other, "test"))
		f.addUser("eve", other.ID)
		f.askForPasswords(catsNumber)
		for _, c := range []struct {
			caller, callee, number string
			status                 int
		}{{"", "bob", receptionNumber, 403}, {"eve", "cat", catsNumber, 404}} { // Eve has her own customer's dial plan
			caller, callee := f.line(c.caller), f.line(c.callee)
			callee.expect()
			answered := caller.dial(c.number)
			callee.awaitRing()
			callee.lift()
			f.must(<-answered)
			caller.notified(caller.refer("ann@example.com"), c.status)
			caller.hangsUpOn(callee)
		}
	})
	t.Run("a user without the right to call outside", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		ann, cat, outside := f.line("ann"), f.line("cat"), f.line("")
		ann.calls(cat)
		number, _ := outside.expect()
		ann.notified(ann.refer(number+"@example.com"), 403)
		statuses := cat.refer(number + "@example.com") // it was called
		outside.awaitRing()
		ann.notified(ann.refer("bob@example.com"), 491)
		ann.hangUp(f.ctx)
		cat.notified(statuses, 487)
		f.nothingLeft()
	})
	t.Run("such a user who has called itself", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		calling, called := f.line("ann"), f.line("ann")
		calling.calls(called)
		number, _ := f.line("").expect()
		called.notified(called.refer(number+"@example.com"), 403)
		calling.hangsUpOn(called)
	})
	t.Run("the call of another user", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		bob, caller, ann, cat := f.line("bob"), f.line(""), f.line("ann"), f.line("cat")
		caller.calls(bob)
		ann.connect(cat, true)
		bob.notified(bob.refer(ann.replaces()), 403)
		ann.hearsAnew(cat.tone)
	})
}

// Many phones hang up as soon as their REFER is accepted.
func TestTransferorHangsUpEarly(t *testing.T) {
	t.Parallel()
	begin := func(t *testing.T) (f *firm, caller *firmLine, leave func(target string)) {
		f = newFirm(t)
		bob, caller := f.line("bob"), f.line("")
		caller.calls(bob)
		return f, caller, func(target string) {
			_, err := bob.dialog.Refer(f.ctx, signaling.Contact{URI: "sip:" + target + "@example.com"})
			f.must(err)
			bob.hangUp(f.ctx)
			caller.hears(ringback, true)
		}
	}
	t.Run("the target answers", func(t *testing.T) {
		t.Parallel()
		f, caller, leave := begin(t)
		cat := f.line("cat")
		cat.expect()
		leave("cat")
		cat.lift()
		caller.talksTo(cat)
		caller.hangsUpOn(cat)
	})
	t.Run("the transferor is called back", func(t *testing.T) {
		t.Parallel()
		f, caller, leave := begin(t)
		carrier, bob := f.refusingCarrier(t), f.line("bob")
		bob.expect()
		leave(secondNumber)
		carrier.statuses <- 486
		bob.awaitRing()
		if bob.caller != outsideCaller {
			t.Errorf("the call is from %q", bob.caller)
		}
		bob.lift()
		caller.talksTo(bob)
		bob.hangsUpOn(caller)
	})
	t.Run("nobody takes the caller", func(t *testing.T) {
		t.Parallel()
		f, caller, leave := begin(t)
		carrier := f.refusingCarrier(t)
		leave(secondNumber)
		carrier.statuses <- 486
		caller.awaitBye()
		f.nothingLeft()
		f.eventually("the caller was told that the target is busy", func() bool {
			return slices.ContainsFunc(f.xdrs(), func(x store.XDR) bool { return x.Called == receptionNumber && x.Cause == store.CauseBusy })
		})
	})
}

// Whoever has made the two calls, their other parties talk, and each call keeps its record.
func TestAttendedTransfer(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		callsFirst, callsSecond bool
		first, second           string // users; empty for an outside phone
	}{
		{false, true, "", "cat"}, {false, false, "ann", ""}, {true, false, "", "cat"}, {true, true, "ann", ""}, {false, true, "", ""},
	} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			t.Parallel()
			f := newFirm(t)
			// The bridge of a call to an outside number runs at another node.
			focusOf := func(calling bool, other *firmLine) {
				f.focus.Store(&store.Place{Site: "here", Node: map[bool]string{false: "a", true: "b"}[calling && other.user == ""]})
			}
			bob1, bob2, transferee, target := f.line("bob"), f.line("bob"), f.line(c.first), f.line(c.second)
			focusOf(c.callsFirst, transferee)
			bob1.connect(transferee, c.callsFirst)
			bob1.hold()
			focusOf(c.callsSecond, target)
			bob2.connect(target, c.callsSecond)
			focusOf(c.callsFirst, transferee)
			bob1.notified(bob1.refer(bob2.replaces()), 200)
			bob1.awaitBye()
			bob2.awaitBye()
			transferee.talksTo(target)
			for _, l := range []*firmLine{transferee, target} {
				if l.user == "" {
					l.notified(l.refer("ann@example.com"), 403)
				}
			}
			transferee.hangsUpOn(target)
			if c.callsFirst && c.first == "" || c.callsSecond && c.second == "" {
				if x := f.outsideCall(personNumber); x.AccountID != f.bobsAccount || x.Amount.String() != "0.05" {
					t.Errorf("the record of the outside call: %+v", x)
				}
			}
		})
	}
}

// A PBX may send its REFER before the node has learnt from the bridge's focus that the parties are connected.
func TestAttendedTransferRightBehindTheAnswer(t *testing.T) {
	t.Parallel()
	for _, focus := range []string{"a", "b"} {
		t.Run("focus at "+focus, func(t *testing.T) {
			t.Parallel()
			f := newFirm(t)
			bob1, bob2, caller, target := f.line("bob"), f.line("bob"), f.line(""), f.line("cat")
			bob2.connect(target, true)
			other := bob2.replaces()
			f.focus.Store(&store.Place{Site: "here", Node: focus})
			answered := caller.rings(bob1)
			bob1.lift()
			bob1.notified(bob1.refer(other), 200)
			f.must(<-answered)
			caller.talksTo(target)
			caller.hangsUpOn(target)
		})
	}
}

// The target goes on ringing for the transferee, and the transferor waits for the outcome as in a blind transfer.
func TestTransferWhileTheTargetRings(t *testing.T) {
	t.Parallel()
	begin := func(t *testing.T) (f *firm, bob1, bob2, caller *firmLine) {
		f = newFirm(t)
		bob1, bob2, caller = f.line("bob"), f.line("bob"), f.line("")
		bob1.connect(caller, false)
		bob1.hold()
		return f, bob1, bob2, caller
	}
	terminated := func(f *firm, consultation <-chan error) {
		f.Helper()
		if refused, is := errors.AsType[*signaling.StatusError](<-consultation); !is || refused.Status != 487 {
			f.Errorf("the consultation call ends with %v", refused)
		}
	}
	t.Run("it answers", func(t *testing.T) {
		t.Parallel()
		f, bob1, bob2, caller := begin(t)
		cat := f.line("cat")
		consultation := bob2.rings(cat)
		statuses := bob1.refer(bob2.replaces())
		terminated(f, consultation)
		cat.lift()
		bob1.notified(statuses, 200)
		caller.talksTo(cat)
		cat.hangsUpOn(caller)
	})
	t.Run("it is busy", func(t *testing.T) {
		t.Parallel()
		f, bob1, bob2, caller := begin(t)
		f.focus.Store(&store.Place{Site: "here", Node: "b"})
		carrier := f.refusingCarrier(t)
		consultation := bob2.dial(secondNumber)
		receive(f, carrier.rang, "the carrier is called")
		statuses := bob1.refer(bob2.replaces())
		terminated(f, consultation)
		f.eventually("both have moved", func() bool { return f.in("a") == 0 && f.in("b") == 2 })
		carrier.statuses <- 486
		bob1.notified(statuses, 486)
		bob1.resume()
		bob1.hearsAnew(caller.tone)
		caller.hears(bob1.tone, true)
		bob1.hangsUpOn(caller)
	})
	t.Run("both hang up", func(t *testing.T) {
		t.Parallel()
		f, bob1, bob2, caller := begin(t)
		cat := f.line("cat")
		bob2.rings(cat)
		bob1.refer(bob2.replaces())
		bob1.hangUp(f.ctx)
		caller.hears(ringback, true)
		caller.hangUp(f.ctx)
		f.eventually("it has stopped ringing", func() bool { return cat.sip.Stats().Pending == 0 })
		f.nothingLeft()
	})
}

// The transferee joins as a guest, also if the transferor is a moderator there.
func TestTransferIntoARoom(t *testing.T) {
	t.Parallel()
	for _, attended := range []bool{false, true} {
		t.Run(fmt.Sprint("attended=", attended), func(t *testing.T) {
			t.Parallel()
			f := newFirm(t)
			ann, cat1, caller := f.line("ann"), f.line("cat"), f.line("")
			f.must(<-ann.dial(string(f.room.ID)))
			cat1.connect(caller, false)
			target := string(f.room.ID) + "@example.com"
			if attended {
				cat2 := f.line("cat")
				f.askForPasswords(testNumber)
				f.must(<-cat2.dial(testNumber))
				cat2.sendKeys(f.room.HostCode + "#")
				ann.hears(cat2.tone, true)
				target = cat2.replaces()
				defer cat2.awaitBye()
			}
			cat1.notified(cat1.refer(target), 200)
			ann.talksTo(caller)
			if roles := f.rolesInTheRoom(); !slices.Equal(roles, []store.Role{store.RoleSpeaker, store.RoleSpeaker}) {
				t.Errorf("the roles are %v", roles)
			}
		})
	}
}

// The transferor's call fails over while the target rings. Its new node reports the outcome.
func TestTransferorFailsOver(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	bob, ann, outside := f.line("bob"), f.line("ann"), f.line("")
	ann.calls(bob)
	number, _ := outside.expect()
	statuses := bob.refer(number + "@example.com")
	outside.awaitRing()
	own := bob.sip.Addrs()[0].Addr
	id := f.findCall("a", func(c *call.Call) bool { return c.Leg.Dialog() != nil && c.Leg.Dialog().State().Peer == own }).Row.ID
	f.takeThese(f.ctx, "c", map[store.CallID][]byte{id: f.states()[id]})
	f.entered("c", 1)
	f.nodes["a"].engine.Lost(id, false)
	outside.lift()
	bob.notified(statuses, 200)
	ann.talksTo(outside)
	ann.hangsUpOn(outside)
}

// The verbs of a caller go on only when the target of the transfer has hung up.
func TestTransferWithinADial(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	bob, cat, ann, caller := f.line("bob"), f.line("cat"), f.line("ann"), f.line("")
	f.scripted(store.Program{Script: `hooks: {/: [{verb: dial, target: [{type: user, name: bob}]},
  {verb: dial, target: [{type: user, name: ann}]}]}`})
	for _, l := range []*firmLine{bob, cat, ann} {
		l.expect()
	}
	f.must(<-caller.dial(scriptNumber))
	bob.awaitRing()
	bob.lift()
	bob.hears(caller.tone, true)
	statuses := bob.refer("cat@example.com")
	cat.awaitRing()
	cat.lift()
	bob.notified(statuses, 200)
	caller.talksTo(cat)
	if len(ann.rang) > 0 {
		t.Error("the next verb has begun")
	}
	cat.hangUp(f.ctx)
	ann.awaitRing()
	caller.hangUp(f.ctx)
	f.nothingLeft()
}

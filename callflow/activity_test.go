package callflow

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// shows waits until a node's board has these dialogs of the customer, and returns them in that order.
func (p *pair) shows(node string, want ...string) (dialogs []activity.Dialog) {
	p.Helper()
	describe := func(d activity.Dialog) string {
		verb, state := "calls", "early"
		if d.Called {
			verb = "is called by"
		}
		if d.Holds {
			state = "held"
		} else if d.Answered {
			state = "answered"
		}
		return fmt.Sprintf("%s %s %s: %s", d.Name, verb, strings.TrimSpace(d.RemoteName+" "+d.Remote), state)
	}
	p.eventually(fmt.Sprintf("the board has %q", want), func() bool {
		board := p.nodes[node].engine.Node.Activity
		board.Expire() // as a cluster does
		dialogs = board.OfCustomer(p.room.CustomerID)
		slices.SortFunc(dialogs, func(a, b activity.Dialog) int { return strings.Compare(describe(a), describe(b)) })
		return slices.EqualFunc(dialogs, want, func(d activity.Dialog, text string) bool { return describe(d) == text })
	})
	return dialogs
}

func (p *pair) isDialogOfPhone(d activity.Dialog, phone *signaling.Dialog) {
	p.Helper()
	got := signaling.DialogID{CallID: d.SIPCallID, LocalTag: d.LocalTag, RemoteTag: d.RemoteTag}
	if want := phone.State().DialogID(); got != want {
		p.Errorf("the board has %+v, and the phone %+v", got, want)
	}
}

func TestActivityOfACallBetweenColleagues(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	bob, _ := o.bob.dials(o.ctx, "cat")
	cat := o.next(o.calls).dialog
	dialogs := o.shows("b", "bob calls cat: answered", "cat is called by Bob bob: answered")
	o.isDialogOfPhone(dialogs[0], bob)
	o.isDialogOfPhone(dialogs[1], cat)

	_, err := cat.Reinvite(o.ctx, append(bytes.Replace(o.cat.sdp, []byte("1 1 IN"), []byte("1 2 IN"), 1), "a=sendonly\r\n"...))
	o.must(err)
	o.shows("b", "bob calls cat: answered", "cat is called by Bob bob: held")
	o.must(bob.Hangup(o.ctx, signaling.Reason{}))
	o.shows("b")
}

func TestActivityOfEachRingingPhone(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	desk, _ := o.deskPhone("dan", ""), o.deskPhone("dan", "")
	stop := o.callFromOutside(t, o.forwardTo("dan"))
	defer stop()
	const call = "dan is called by Eve Smith +4930111222: "
	invite := desk.gets("INVITE", "")
	o.eventually("the board has the early dialog of the desk phone", func() bool {
		return slices.ContainsFunc(o.shows("b", call+"early", call+"early"), func(d activity.Dialog) bool {
			return d.LocalTag != "" && strings.Contains(invite, "Call-ID: "+d.SIPCallID) && strings.Contains(invite, ";tag="+d.RemoteTag+"\r\n")
		})
	})
	close(desk.pickUp)
	o.shows("b", call+"answered")
	stop()
	o.shows("b")
}

func TestActivityHidesAWithheldCallerAndSurvivesAFailover(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	eve, _ := o.eveCalls(bobsNumber, signaling.Header{Name: "Privacy", Value: "id"})
	bob := o.next(o.atBob).dialog
	const call = "bob is called by anonymous: answered"
	id := o.shows("b", call)[0].Call
	o.eventually("both calls have a checkpoint", func() bool {
		states := o.states()
		return len(states) == 2 && states[id] != nil && !bytes.Contains(states[id], []byte(`"Ringing"`))
	})
	o.moveCall(id, "a")
	o.isDialogOfPhone(o.shows("a", call)[0], bob)
	o.shows("b")
	o.must(eve.Hangup(o.ctx, signaling.Reason{}))
	o.shows("a")
}

// The trust rule admits callers to an access number without a password.
func TestActivityOfATrustedPhone(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	number := o.newNumber()
	o.forward(number, o.room.CustomerID, store.Forwarding{AccountID: o.room.AccountID, Contact: "sip:desk@" + o.pbx.address})
	asCat := signaling.DialRequest{Target: o.atNode(number), From: signaling.Party{User: "cat"}}
	impostor, _ := o.eve.dial(o.ctx, asCat)
	o.shows("b")
	o.must(impostor.Hangup(o.ctx, signaling.Reason{}))

	cat, _ := o.cat.dial(o.ctx, asCat)
	o.isDialogOfPhone(o.shows("b", "cat calls "+number+": answered")[0], cat)
	o.must(cat.Hangup(o.ctx, signaling.Reason{}))
	o.shows("b")
}

func TestHairpinIsNoActivity(t *testing.T) {
	t.Parallel()
	p := newHairpins(newPair(t, 100*money.Unit))
	in := p.inviteInside(dialplan.Any(string(p.room.ID)), store.CallerIdentity{Number: "bob", User: "bob", Customer: p.room.CustomerID})
	p.eventually("the call is in the room", func() bool { return in.Live().Room == p.room.ID })
	p.shows("a")
}

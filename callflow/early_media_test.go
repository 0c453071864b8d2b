package callflow

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const ringbackTone = 425

func (p from) OfferEarlyMedia(_ context.Context, node store.Place, room store.RoomID, call store.CallID) (conference.Audience, error) {
	if err := p.reach(node); err != nil {
		return conference.Audience{}, err
	}
	return p.nodes[node.Node].host.ExpectEarlyMedia(p.self, room, call)
}

// connect has a node call a handset, and returns when node b calls the second party at a carrier.
func (p *pair) connect(node string, first *handset, g *manualCarrier) {
	p.Helper()
	p.phone.set(first.sip.Addrs()[0].Addr.String())
	p.second.set(g.address())
	want := outbound.Connection{Account: p.editAccount(store.AccountEdit{}), First: personNumber, Second: secondNumber, By: "test"}
	_, err := p.nodes[node].engine.Dialer.Connect(p.Context(), want)
	p.must(err)
	<-first.rang
	first.lift()
	g.rings()
}

// mark returns how much a handset has heard.
func (h *handset) mark() time.Duration { return h.newest(time.Hour).Duration() }

// hasNotHeard fails if the handset has heard a tone since a mark.
func (h *handset) hasNotHeard(frequency float64, since time.Duration) {
	h.Helper()
	if heard := h.newest(time.Hour); tone.Share(heard.Samples, 8000, since, heard.Duration(), frequency) > 0 {
		h.Errorf("a handset has heard %.0f Hz", frequency)
	}
}

// The carrier's audio replaces the ringback tone while it lasts. Only keys go the other way before the answer, and the callee's DTMF
// from then is dropped.
func TestEarlyMediaIsHeard(t *testing.T) {
	t.Parallel()
	for name, node := range map[string]string{"one node": "b", "two nodes": "a"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, 100*money.Unit)
			first, callee, g := p.handset(0, 0), p.handset(1, 0), p.manualCarrier()
			p.connect(node, first, g)
			callee.set(func() { callee.gone = true })
			g.progress("callee", callee)
			first.hears(ringbackTone, true)
			callee.set(func() { callee.gone = false })
			first.hears(tone.Caller(1), true)
			began := first.mark()
			first.sendKeys("7")
			callee.getsKey('7')
			callee.media.Press('5')
			first.hearsAnew(tone.Caller(1))
			callee.hasNotHeard(tone.Caller(0), 0)
			if callee.media.Stats().Received == 0 {
				t.Error("the callee is sent no silence, so a media relay would not learn our address")
			}
			first.hasNotHeard(ringbackTone, began)
			g.respond("callee", 200, nil)
			callee.hears(tone.Caller(0), true)
			first.hearsAnew(tone.Caller(1))
			callee.media.Press('1')
			first.getsKey('1')
			first.sendKeys("2")
			callee.getsKey('2')
			first.hangUp(t.Context())
			p.paid(map[string]string{personNumber: "0.05 hangup", secondNumber: "0.05 hangup"})
		})
	}
}

// The first carrier fails after its announcement, and goes on sending. The second one rings, and is answered by somebody silent.
func TestRingbackReturnsWithTheNextCarrier(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	first, announcement, callee, failing, next := p.handset(0, 0), p.handset(1, 0), p.handset(2, 0), p.manualCarrier(), p.manualCarrier()
	callee.set(func() { callee.says = 0 })
	p.spare.set(next.address())
	p.connect("a", first, failing)
	failing.progress("network", announcement)
	first.hears(tone.Caller(1), true)
	failing.respond("network", 503, nil)
	next.rings()
	next.progress("callee", callee)
	first.hearsAnew(ringbackTone)
	since := first.mark()
	next.respond("callee", 200, nil)
	callee.hears(tone.Caller(0), true)
	first.hasNotHeard(tone.Caller(1), since)
	announcement.hasNotHeard(tone.Caller(0), 0)
	first.hangUp(t.Context())
	p.nothingLeft()
}

// The callee who answers a forked call sends no RTP, and the other one goes on sending: it must not be taken for the first one behind
// a NAT.
func TestOnlyTheBranchThatAnswersTalks(t *testing.T) {
	t.Parallel()
	for _, asymmetric := range []bool{false, true} {
		t.Run(fmt.Sprint("the other sends from a port that its SDP does not name: ", asymmetric), func(t *testing.T) {
			t.Parallel()
			p, named := newPair(t, 100*money.Unit), uint16(0)
			if asymmetric {
				named = p.ear().port
			}
			first, winner, loser, g := p.handset(0, 0), p.handset(1, 0), p.handset(2, named), p.manualCarrier()
			winner.set(func() { winner.says = 0 })
			p.connect("b", first, g)
			g.progress("winner", winner)
			g.progress("loser", loser)
			first.hears(tone.Caller(2), true)
			g.respond("winner", 200, nil)
			winner.hears(tone.Caller(0), true)
			since := first.mark()
			winner.hearsAnew(tone.Caller(0))
			winner.set(func() { winner.says = tone.Caller(1) })
			first.hears(tone.Caller(1), true)
			first.hasNotHeard(tone.Caller(2), since)
			loser.hasNotHeard(tone.Caller(0), 0)
			first.hangUp(t.Context())
			p.nothingLeft()
		})
	}
}

// A forwarded caller hears an announcement, and after an UPDATE the callee. It is not answered by that.
func TestForwardedCallerHearsEarlyMedia(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	caller, announcement, callee, g := p.handset(0, 0), p.handset(1, 0), p.handset(2, 0), p.manualCarrier()
	p.must(p.store.CreateAccessNumber(t.Context(), store.AccessNumber{
		ID: store.NewAccessNumberID(), Number: accountNumber, Application: store.ApplicationForward, CodeSpace: accountNumber, Language: "en",
		Forwarding: store.Forwarding{AccountID: p.room.AccountID, Contact: "sip:pbx@" + g.address()},
	}))
	answered := caller.earlyCall(t.Context(), accountNumber)
	g.rings()
	g.progress("pbx", announcement)
	caller.hears(tone.Caller(1), true)
	g.update("pbx", callee)
	caller.hears(tone.Caller(2), true)
	if len(answered) > 0 {
		t.Error("early media has answered the caller")
	}
	g.respond("pbx", 200, nil)
	p.must(<-answered)
	callee.hears(tone.Caller(0), true)
	announcement.hasNotHeard(tone.Caller(0), 0)
	caller.hangUp(t.Context())
	p.nothingLeft()
}

// The caller is at node a and the focus is b. The carrier of a refuses, so c makes the call. With a second target, the ringback tone
// stays: the announcement of one says nothing about the other.
func TestDialVerbPlaysTheEarlyMediaOfASingleTarget(t *testing.T) {
	t.Parallel()
	for _, single := range []bool{true, false} {
		t.Run(fmt.Sprint("single: ", single), func(t *testing.T) {
			t.Parallel()
			p := newPair(t, 100*money.Unit)
			caller, announcement, desk, refusing, g := p.handset(0, 0), p.handset(1, 0), p.handset(2, 0), p.manualCarrier(), p.manualCarrier()
			targets := `{type: phone, number: "` + secondNumber + `"}`
			if !single {
				targets += `, {type: sip, sipUri: "` + desk.uri("desk") + `"}`
			}
			p.scripted(store.Program{Script: `hooks: {/: [{verb: dial, target: [` + targets + `]}]}`, Trusted: []string{"127.0.0.1"}})
			p.dead.set(refusing.address())
			p.second.set(g.address())
			p.must(caller.callAs(t.Context(), "caller", scriptNumber, caller))
			refusing.rings()
			refusing.respond("", 503, nil)
			g.rings()
			g.progress("network", announcement)
			if single {
				caller.hears(tone.Caller(1), true)
			} else {
				p.eventually("the announcement has played for 2 s", func() bool { return announcement.media.Stats().Received > 100 })
				caller.hasNotHeard(tone.Caller(1), 0)
			}
			g.respond("network", 486, nil)
			if single { // the script ends with its only target
				within(p, caller.ended, "a BYE")
			} else {
				caller.hangUp(t.Context())
			}
			p.nothingLeft()
		})
	}
}

func TestRoomDoesNotHearTheEarlyMediaOfADialOut(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	const announced = 6 // a tone that the room's prompts and music do not contain
	participant, announcement, g := p.handset(0, 0), p.handset(announced, 0), p.manualCarrier()
	participant.call(t.Context(), 0, "b")
	participant.sendKeys(testCode + "#")
	p.entered("b", 1)
	p.phone.set(g.address())
	p.nodes["b"].engine.Dialer.CallOut(conference.CallOut{Room: conference.Spec{Room: p.room}, Number: personNumber})
	g.rings()
	g.progress("network", announcement)
	p.eventually("the announcement has played for 2 s", func() bool { return announcement.media.Stats().Received > 100 })
	participant.hasNotHeard(tone.Caller(announced), 0)
	announcement.hasNotHeard(tone.Caller(0), 0)
	g.respond("network", 486, nil)
	participant.hangUp(t.Context())
	p.nothingLeft()
}

package callflow

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/peermedia/negotiation"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
)

func withAndWithoutHairpin(t *testing.T, test func(p *pair, hairpin bool)) {
	t.Parallel()
	for name, hairpin := range map[string]bool{"direct": false, "hairpin": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newPair(t, 100*money.Unit), hairpin)
		})
	}
}

func TestBridgeFollowsAFaxAdapter(t *testing.T) {
	withAndWithoutHairpin(t, func(p *pair, hairpin bool) {
		caller, callee := p.adapters(hairpin, audioStream("9 3 8"), audioStream("9"))
		callee.wasTold("RTP/AVP 9 3 8 0 ")
		p.legsUse("G722")

		callee.reinvite(audioStream("0"))(200)
		caller.isOffered("RTP/AVP 0 8 101\r", audioStream("8"))
		p.legsUse("PCMU PCMA")

		gets := callee.reinvite(noAudio + t38Stream + "a=T38FaxMaxDatagram:400\r\n")
		caller.isOffered("t=0 0\r\nm=image [1-9].*MaxBitRate:14400.*MaxDatagram:400", "m=image PORT udptl t38\r\na=T38MaxBitRate:9600\r\n")
		gets(200)
		callee.wasTold("m=audio 0 .*m=image [1-9].*MaxBitRate:9600")
		caller.faxesWith(callee)

		caller.reinvite("m=image PORT udptl t38\r\na=T38MaxBitRate:9600\r\n")(200) // a refresh
		caller.wasTold("MaxBitRate:9600.*MaxDatagram:400")

		caller.reinvite(audioStream("8"))(200)
		callee.isOffered(`m=audio [1-9]\d+ RTP/AVP 8 0 .*m=image 0 `, audioStream("8")+"m=image 0 udptl t38\r\n")
		caller.hangsUpOn(callee)
	})
}

func TestBridgeMovesTheCallerToTheCalleesCodec(t *testing.T) {
	withAndWithoutHairpin(t, func(p *pair, hairpin bool) {
		caller, callee := p.adapters(hairpin, audioStream("9 0"), audioStream("0"))
		caller.isOffered("RTP/AVP 0 101\r", audioStream("0"))
		p.legsUse("PCMU")
		caller.beginsFax(callee)
		caller.reinvite(audioStream("9 0"))(200)
		caller.wasTold("RTP/AVP 0 101\r")
		callee.isOffered(`m=audio \d+ RTP/AVP 0 `, audioStream("0"))
		caller.hangsUpOn(callee)
	})
}

// One press is reported twice, as it begins and as it ends, and the next one once.
func TestBridgeTakesTelephoneEventsByINFO(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	caller, callee := p.adapters(false, audioStream("0"), audioStream("0"))
	caller.awaitMediaPeer("the callee has joined", func(_ *member.Member, peer roster.Party) bool { return peer.Participant != "" })
	for _, event := range []string{"\x05\x0a\x00\xa0", "\x05\x8a\x05\x00", "\x07\x8a\x05\x00"} {
		p.must(caller.dialog.Inform(t.Context(), "audio/telephone-event", []byte(event)))
	}
	p.must(callee.media.SetReadDeadline(time.Now().Add(time.Minute)))
	keys := ""
	for b := make([]byte, 2048); len(keys) < 2; {
		_, err := callee.media.Read(b)
		p.must(err)
		if begins := b[1] == 0x80|101; begins {
			keys += string('0' + b[12])
		}
	}
	if keys != "57" {
		t.Errorf("the callee gets %q, want 57", keys)
	}
	caller.hangsUpOn(callee)
}

func TestBridgeOutlastsRefusals(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	caller, callee := p.adapters(false, audioStream("0"), audioStream("0"))
	for _, status := range []int{488, 408, 481, 500} {
		gets := callee.reinvite(t38Stream)
		caller.isOffered("m=image", status)
		gets(488)
	}
	gets := callee.reinvite(audioStream("0") + t38Stream)
	caller.isOffered("m=image", "m=image 0 udptl t38\r\n")
	caller.isOffered("m=audio [1-9]", audioStream("0"))
	gets(200)
	callee.wasTold("m=audio [1-9].*m=image 0 ")

	gets = caller.reinvite(audioStream("0") + t38Stream)
	callee.isOffered("m=audio 0 .*m=image [1-9]", noAudio+t38Stream)
	gets(200)
	caller.wasTold("m=audio 0 .*m=image [1-9]")
	caller.hangsUpOn(callee)
}

func TestBridgeHasNoFaxWithSRTPOrARoom(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	encrypted := "m=audio PORT RTP/SAVP 0\r\na=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:" + strings.Repeat("abcd", 10) + "\r\n"
	caller, callee := p.adapters(false, encrypted, audioStream("0"))
	callee.reinvite(t38Stream)(488)
	caller.reinvite(t38Stream)(488)
	caller.hangsUpOn(callee)

	for _, number := range []string{testNumber, p.forwardedTo(frontNumber, "tel:+"+testNumber)} {
		a := p.adapter()
		a.call(number, audioStream("0"))
		a.reinvite(t38Stream)(488)
		a.must(a.dialog.Hangup(t.Context(), signaling.Reason{}))
	}
	p.nothingLeft()
}

// The legs move one by one, so the fax also passes between nodes.
func TestBridgeFailsOverDuringAFax(t *testing.T) {
	testenv.Long(t)
	withAndWithoutHairpin(t, func(p *pair, hairpin bool) {
		caller, callee := p.adapters(hairpin, audioStream("0"), audioStream("0"))
		callee.beginsFax(caller)
		for _, a := range []*adapter{caller, callee} {
			c := p.findCall("a", func(c *call.Call) bool { return c.Leg.Dialog().CallID() == a.dialog.CallID() })
			p.eventually("the checkpoint has the fax", func() bool {
				cp, err := call.ReadCheckpoint(p.states()[c.Row.ID])
				return err == nil && cp.Fax != nil
			})
			c.Node.Reclaimed(c.Row.ID)
			a.isOffered("m=image [1-9]", t38Stream)
			caller.faxesWith(callee)
		}
		if hairpin {
			out, _ := hairpins{p, p.Context()}.ends()
			p.moveCall(out.ID, "b")
			caller.faxesWith(callee)
		}
		for _, a := range []*adapter{caller, callee} {
			c := p.findCall("a", func(c *call.Call) bool { return c.Leg.Dialog().CallID() == a.dialog.CallID() })
			p.eventually("the checkpoint has the fence", func() bool {
				cp, err := call.ReadCheckpoint(p.states()[c.Row.ID])
				return err == nil && cp.Dialog.LocalCSeq >= signaling.FenceLeap
			})
			p.moveCall(c.Row.ID, "c")
			a.isOffered("m=image [1-9]", t38Stream)
			caller.faxesWith(callee)
		}
		callee.reinvite(audioStream("0"))(200)
		caller.isOffered("m=audio [1-9]", audioStream("0"))
		caller.hangsUpOn(callee)
	})
}

func TestBridgeReturnsToT38IfAPartyKeepsIt(t *testing.T) {
	testenv.Long(t)
	withAndWithoutHairpin(t, func(p *pair, hairpin bool) {
		p.nodes["a"].engine.Node.MediaTimeout = 0
		caller, callee := p.adapters(hairpin, audioStream("0"), audioStream("0"))
		callee.beginsFax(caller)
		caller.faxesWith(callee)
		callee.reinvite(audioStream("0"))(200)
		inForce := caller.theirs
		for range 3 {
			caller.isOffered("m=audio [1-9]", 488)
		}
		caller.theirs = inForce
		callee.isOffered("m=image [1-9].*MaxBitRate:14400", t38Stream)
		caller.faxesWith(callee)
		caller.hangsUpOn(callee)
	})
}

func TestADrainWaitsForAFax(t *testing.T) {
	testenv.Long(t)
	withAndWithoutHairpin(t, func(p *pair, hairpin bool) {
		node := p.nodes["a"].engine.Node
		node.MediaTimeout = 0
		site := &refusingSite{Custody: node.Replication.Custody}
		node.Replication.Custody = site
		caller, callee := p.adapters(hairpin, audioStream("0"), audioStream("0"))
		callee.beginsFax(caller)
		caller.faxesWith(callee)
		node.Handovers.Drain(true)
		p.eventually("the drain has looked at each call", func() bool { return node.Handovers.Remaining().Untried == 0 })
		if site.offered.Load() {
			p.Fatal("a call is offered to other nodes during its fax")
		}
		callee.reinvite(audioStream("0"))(200)
		caller.isOffered("m=audio [1-9]", audioStream("0"))
		p.eventually("a call is offered after its fax", site.offered.Load)
		caller.hangsUpOn(callee)
	})
}

// refusingSite has no node that takes a call.
type refusingSite struct {
	call.Custody
	offered atomic.Bool
}

func (s *refusingSite) Offer(context.Context, store.CallID) error {
	s.offered.Store(true)
	return custody.ErrNotOffered
}

// A silent fax outlasts the media timeout, and that time is charged. A dead one ends the call.
func TestBridgeProbesASilentFax(t *testing.T) {
	testenv.Long(t)
	withAndWithoutHairpin(t, func(p *pair, hairpin bool) {
		const silence = 2*mediaTimeout + 5*time.Second
		newHairpins(p)
		caller, callee := p.adapters(hairpin, audioStream("0"), audioStream("0"))
		callee.beginsFax(caller)
		select {
		case end := <-caller.ended:
			p.Fatal(end)
		case <-time.After(silence):
		}
		caller.faxesWith(callee)
		callee.dialog.Abandon()
		within(p, caller.ended, "a BYE")
		p.nothingLeft()
		p.eventually("the call has a record", func() bool { return len(p.xdrs()) > 0 })
		for _, x := range p.xdrs() {
			if x.Duration < silence {
				p.Errorf("%s is charged for %v", x.Service, x.Duration)
			}
		}
	})
}

// The fax continues as audio, and an answer that comes too late is undone.
func TestBridgeGivesUpOnASlowAnswer(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	p.nodes["a"].engine.Node.MediaTimeout = 0
	caller, callee := p.adapters(false, audioStream("0"), audioStream("0"))
	callee.reinvite(t38Stream)(488)
	caller.isOffered("m=image", t38Stream)
	caller.isOffered("m=audio [1-9]", audioStream("0"))
	caller.hangsUpOn(callee)
}

// With another packet time than both parties, their codec would cost the hairpin one more lossy encoding.
func TestBridgeTakesAByeWhileAnOfferWaits(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	caller, callee := p.adapters(false, audioStream("0"), audioStream("0"))
	offered := time.Now()
	callee.reinvite(t38Stream)
	within(p, caller.offers, "the offer")
	p.must(callee.dialog.Hangup(t.Context(), signaling.Reason{}))
	if time.Since(offered) >= negotiation.OfferTimeout {
		t.Error("the BYE has waited for the offer's timeout, and that time is charged")
	}
	caller.answers <- 487
	within(p, caller.ended, "a BYE")
	p.nothingLeft()
}

func TestBridgeKeepsAHairpinLinearIfItCannotRelay(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	p, gsm := newPair(t, 100*money.Unit), audioStream("3")+"a=ptime:40\r\n"
	caller, callee := p.adapters(true, gsm, gsm)
	p.eventually("the hairpin has L16", func() bool {
		return p.nodes["a"].engine.Node.Calls.Find(func(c *call.Call) bool { return c.Leg.Media().Agreed().Format.Name == "L16" }) != nil
	})
	caller.hangsUpOn(callee)
}

func TestBridgeOffersTheTransfereesCodec(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	bob, transferee, target := f.line("bob"), f.line("ann"), f.line("cat")
	bob.calls(transferee)
	transferee.renegotiate(f.ctx, "GSM", offeranswer.SendRecv)
	bob.hearsAnew(transferee.tone)
	dial, _ := target.expect()
	bob.refer(dial + "@test")
	target.awaitRing()
	target.lift()
	if got := target.media.Agreed().Format.Name; got != "GSM" {
		t.Errorf("the target is offered %s first", got)
	}
	bob.awaitBye()
	transferee.hangsUpOn(target)
}

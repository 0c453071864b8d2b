package callflow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/tone"
)

func signalingHeader(line string) signaling.Header {
	name, value, _ := strings.Cut(line, ": ")
	return signaling.Header{Name: name, Value: value}
}

// dialWith calls a number. Without an offer, the handset answers that of the 200.
func (h *handset) dialWith(number string, offer []byte, headers ...signaling.Header) <-chan error {
	result := make(chan error, 1)
	go func() {
		target := "sip:" + number + "@" + h.nodes[cmp.Or(h.ingress, "a")].sip.Addrs()[0].Addr.String()
		dialog, answer, err := h.sip.Dial(h.Context(), signaling.DialRequest{Target: target, Offer: offer, Headers: headers}, h)
		h.dialog = dialog
		if err == nil && offer != nil {
			err = h.RemoteAnswer(answer)
		}
		result <- err
	}()
	return result
}

// It costs nothing before the callee answers, whether this node mixes the caller or relays it.
func TestCallWithoutAnOfferRingsLikeAnyOther(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(testing.TB, money.Amount, ...nodeSetting) *pair{"mixed": newPair, "relayed": newOldPair} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, 100*money.Unit)
			caller, callee, busy := p.handset(0, 0), p.handset(1, 0), p.pbx()
			busy.refusals <- refusal(486, 17)
			p.isRefused(caller.dialWith(p.forwardedTo("5550401", busy.uri), nil), 486, 17)
			p.recorded("in 486 busy 17", "out 486 busy 17")

			answered := caller.dialWith(p.forwardedTo("5550402", callee.uri("pbx")), nil)
			caller.isTold(180)
			if len(answered) > 0 {
				t.Error("the caller is answered before the callee")
			}
			callee.lift()
			p.must(<-answered)
			caller.hears(tone.Caller(1), true)
			callee.hears(tone.Caller(0), true)
			caller.hangUp(t.Context())
			p.nothingLeft()
		})
	}
}

// An application may refuse such a call. It is answered for early media, which it could not hear otherwise.
func TestApplicationTakesACallWithoutAnOffer(t *testing.T) {
	t.Parallel()
	files := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Write(soundfile.WAV(make([]int16, 800), 8000, true))
	}))
	defer files.Close()
	for script, want := range map[string]int{
		`[{verb: "sip:decline", status: 486}]`:                                                       486,
		`[{verb: play, earlyMedia: true, url: "` + files.URL + `/a.wav"}, {verb: pause, length: 1}]`: 200,
	} {
		p := newPair(t, 100*money.Unit)
		p.scripted(store.Program{Script: "hooks: {/: " + script + "}"})
		err, status := <-p.handset(0, 0).dialWith(scriptNumber, nil), 200
		if refused, is := errors.AsType[*signaling.StatusError](err); is {
			status = refused.Status
		}
		if status != want {
			t.Errorf("%s: %v, want %d", script, err, want)
		}
	}
}

// The caller sends no RTP meanwhile. The callee never confirms the CANCEL, and the caller does not wait for that.
func TestRingingEndsAtTheRingTime(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	const ringTime = mediaTimeout + 3*time.Second
	p.nodes["a"].engine.Node.RingTime = ringTime
	caller, g := p.handset(0, 0), p.manualCarrier()
	caller.set(func() { caller.gone = true })
	began := time.Now()
	_, result := caller.begin(t.Context(), p.forwardedTo("5550401", "sip:pbx@"+g.address()))
	g.rings()
	g.respond("callee", 180, nil)
	p.isRefused(result, 480, 0)
	if time.Since(began) < ringTime {
		t.Errorf("it has rung for %v", time.Since(began))
	}
	g.next(sip.CANCEL)
	g.respond("callee", 487, nil)
	p.nothingLeft()
}

// A PBX makes an attended transfer to a call of its own, and later moves its leg to a new dialog.
func TestPBXReplacesCalls(t *testing.T) {
	t.Parallel()
	p, caller, pbx := forwarding(t, []string{"127.0.0.0/8"}, false)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	answered := caller.earlyCall(ctx, accountNumber)
	pbx.lift()
	p.must(<-answered)
	g, target := p.manualCarrier(), p.handset(2, 0)
	const inner = "inner;to-tag=1;from-tag=2"
	_, err := pbx.dialog.Refer(ctx, signaling.Contact{URI: "sip:200@" + g.address() + "?Replaces=" + url.QueryEscape(inner)})
	p.must(err)
	g.rings()
	if g.invite.GetHeader("Replaces") == nil || g.invite.GetHeader("Replaces").Value() != inner {
		t.Fatal(g.invite)
	}
	g.progress("target", target)
	g.respond("target", 200, nil)
	caller.hears(tone.Caller(2), true)

	next := p.handset(3, 0)
	from, _ := g.invite.From().Params.Get("tag")
	offer, err := next.LocalOffer()
	p.must(err)
	replaces := signalingHeader(fmt.Sprintf("Replaces: %s;to-tag=%s;from-tag=target", g.invite.CallID().Value(), from))
	next.ingress = "b" // the focus has made the call
	p.isRefused(next.dialWith("x", []byte(strings.Replace(string(offer), "RTP/AVP 0", "RTP/AVP 99", 1)), replaces), 488, 0)
	p.must(<-next.dialWith("x", offer, replaces))
	g.next(sip.BYE)
	caller.hears(tone.Caller(3), true)
	next.hears(tone.Caller(0), true)
	caller.hangUp(ctx)
	<-next.ended
	p.nothingLeft()
}

func TestCalleeWithholdsItsIdentity(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	bob, callee, g := f.line("bob"), f.handset(5, 0), f.manualCarrier()
	f.phone.set(g.address())
	answered := bob.dial(personNumber)
	g.rings()
	g.progress("callee", callee)
	g.respond("callee", 200, nil, "Privacy: id")
	f.must(<-answered)
	bob.shows("anonymous")
}

func TestMessagesPassWithinACall(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	first, callee, g := p.handset(0, 0), p.handset(1, 0), p.manualCarrier()
	p.connect("a", first, g) // node b calls the carrier
	g.progress("callee", callee)
	g.respond("callee", 200, nil)
	callee.hears(tone.Caller(0), true)
	send := func(contentType string) int {
		status, _ := first.dialog.Send(t.Context(), "MESSAGE", nil, contentType, "hello") // an error gives no status
		return status
	}
	statuses := make(chan int, 1)
	go func() { statuses <- send("text/plain") }()
	m := g.next(sip.MESSAGE).(*sip.Request)
	if string(m.Body()) != "hello" || m.CallID().Value() != g.invite.CallID().Value() {
		t.Error(m)
	}
	g.invite = m
	g.respond("", 200, nil)
	if text, other := <-statuses, send("application/x-reboot"); text != 200 || other != 415 {
		t.Errorf("a text gets %d, and another type %d", text, other)
	}
	first.hangUp(t.Context())
	p.nothingLeft()
}

// The new focus has no caller yet when the callee gets there.
func TestAnswerOutlivesTheFocus(t *testing.T) {
	t.Parallel()
	p, caller, callee := forwarding(t, nil, false)
	answered := caller.earlyCall(t.Context(), accountNumber)
	<-callee.rang
	old, asked := p.leg("a"), p.seated.Load()
	p.focus.Store(&store.Place{Site: "here", Node: "c"})
	callee.lift()
	p.eventually("the callee has asked for a seat twice", func() bool { return p.seated.Load() >= asked+2 })
	old.lose()
	p.must(<-answered)
	caller.hears(tone.Caller(1), true)
	callee.hears(tone.Caller(0), true)
	caller.hangUp(t.Context())
	p.nothingLeft()
}

// The focus has not been able to move the bridge.
func TestBridgeOutlivesTheStopOfItsFocus(t *testing.T) {
	t.Parallel()
	p, caller, callee := forwarding(t, nil, false)
	answered := caller.earlyCall(t.Context(), accountNumber)
	<-callee.rang
	callee.lift()
	p.must(<-answered)
	caller.hears(tone.Caller(1), true)
	p.focus.Store(&store.Place{Site: "here", Node: "c"})
	p.nodes["b"].engine.Focus.Shutdown()
	p.eventually("both parties are at the next focus", func() bool { return p.in("c") == 2 })
	caller.hears(tone.Caller(1), true)
	callee.hears(tone.Caller(0), true)
	caller.hangUp(t.Context())
	p.nothingLeft()
}

// The party that is back first hangs up before it learns that the other one is missing.
func TestHangUpWhileTheOtherPartyRejoins(t *testing.T) {
	t.Parallel()
	p, first, second := forwarding(t, nil, false)
	var dials, joins atomic.Int64
	firstBack, releaseFirst := context.WithCancel(t.Context())
	secondBack, releaseSecond := context.WithCancel(t.Context())
	p.joined = func() {
		if joins.Add(1) == 3 { // both parties have joined the old focus
			<-firstBack.Done()
		}
	}
	p.held = func() {
		if dials.Add(1) == 4 {
			<-secondBack.Done()
		}
	}
	answered := first.earlyCall(t.Context(), accountNumber)
	<-second.rang
	p.eventually("the caller has joined", func() bool { return joins.Load() == 1 })
	caller := p.leg("a").participant
	second.lift()
	p.must(<-answered)
	first.hears(tone.Caller(1), true)

	p.focus.Store(&store.Place{Site: "here", Node: "c"})
	p.nodes["b"].engine.Focus.Shutdown()
	p.eventually("one party is back", func() bool { return dials.Load() >= 4 && joins.Load() >= 3 })
	if _, seat := p.nodes["c"].engine.Focus.Participant(caller); seat == nil {
		first = second
	}
	bridge := p.nodes["c"].host.Conferences()[0]
	first.hangUp(t.Context())
	p.learnsOfHangup("a")
	releaseFirst()
	p.eventually("that party has left", func() bool { return bridge.Seats() < 2 })
	releaseSecond()
	p.nothingLeft()
}

// The SIP stack sends such a BYE when the focus answers an INVITE that has timed out, as after a partition.
func TestBridgeOutlivesAnInternalByeWithoutACause(t *testing.T) {
	t.Parallel()
	p, caller, callee := forwarding(t, nil, false)
	answered := caller.earlyCall(t.Context(), accountNumber)
	<-callee.rang
	callee.lift()
	p.must(<-answered)
	caller.hears(tone.Caller(1), true)
	old := p.leg("a")
	p.homeless.Store(true) // so that it rejoins after the BYE
	p.must(old.dialog.Load().Hangup(t.Context(), signaling.Reason{}))
	p.eventually("the seat has ended", func() bool { return p.in("b") < 2 })
	p.homeless.Store(false)
	p.eventually("the party has rejoined", func() bool { return p.in("b") == 2 })
	caller.hears(tone.Caller(1), true)
	callee.hears(tone.Caller(0), true)
	caller.hangUp(t.Context())
	p.nothingLeft()
}

// The next focus calls the target again, whether or not the transferor has waited for the outcome.
func TestTransferOutlivesTheFocus(t *testing.T) {
	t.Parallel()
	for _, waits := range []bool{true, false} {
		t.Run(fmt.Sprint("the transferor waits: ", waits), func(t *testing.T) {
			t.Parallel()
			f := newFirm(t)
			f.focus.Store(&store.Place{Site: "here", Node: "b"})
			ann, bob, target := f.line("ann"), f.line("bob"), f.line("")
			ann.calls(bob)
			number, _ := target.expect()
			statuses := bob.refer(number + "@example.com")
			target.awaitRing()
			if !waits {
				bob.hangUp(f.ctx)
				f.eventually("the transferor has left", func() bool { return f.in("b") == 1 })
			}
			f.focus.Store(&store.Place{Site: "here", Node: "c"})
			old := f.nodes["b"].host.Conferences()[0].Row()
			f.nodes["b"].host.Supersede(old.RoomID, old.Kind, old.Epoch+1)
			target.answers(ann)
			if waits {
				bob.notified(statuses, 200)
			}
			ann.shows(personNumber)
			ann.hangsUpOn(target)
		})
	}
}

func TestPartitionOutlastsACall(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	p, caller, callee := forwarding(t, nil, false)
	answered := caller.earlyCall(t.Context(), accountNumber)
	callee.lift()
	p.must(<-answered)
	caller.hears(tone.Caller(1), true)
	p.homeless.Store(true)
	p.leg("a").lose()
	<-caller.ended
	p.eventually("the cause is peer-lost", func() bool {
		calls, _, err := p.store.SearchCalls(t.Context(), store.Scope{}, store.CallFilter{}, store.Page{})
		p.must(err)
		return len(calls) == 2 && calls[0].Cause == store.CausePeerLost && calls[1].Cause == store.CausePeerLost
	})
}

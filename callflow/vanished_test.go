package callflow

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// callWithoutACK calls the room by a number with early media. It returns when the 200 has come so many times.
func (h *handset) callWithoutACK(answers int, direction offeranswer.Direction) (send func(method string, cseq int)) {
	h.Helper()
	h.must(h.store.CreateAccessNumber(h.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: earlyNumber,
		Application: store.ApplicationConference, CodeSpace: "x", Language: "en", EarlyMedia: true, RoomID: h.room.ID}))
	node := h.nodes["a"].sip.Addrs()[0].Addr
	conn, err := net.Dial("udp", node.String())
	h.must(err)
	h.Cleanup(func() { conn.Close() })
	offer, err := h.offer("PCMU", direction)
	h.must(err)
	_, err = fmt.Fprintf(conn, "INVITE sip:%[1]s@%[2]s SIP/2.0\r\nVia: SIP/2.0/UDP %[3]s;branch=z9hG4bK1\r\nMax-Forwards: 70\r\n"+
		"From: <sip:caller@%[3]s>;tag=1\r\nTo: <sip:%[1]s@%[2]s>\r\nCall-ID: without-ack\r\nCSeq: 1 INVITE\r\n"+
		"Contact: <sip:caller@%[3]s>\r\nContent-Type: application/sdp\r\nContent-Length: %[4]d\r\n\r\n%[5]s",
		earlyNumber, node, conn.LocalAddr(), len(offer), offer)
	h.must(err)
	h.must(conn.SetReadDeadline(time.Now().Add(time.Minute)))
	var to string
	for buffer, agreed := make([]byte, 4096), false; answers > 0; {
		n, err := conn.Read(buffer)
		h.must(err)
		if _, sdp, _ := bytes.Cut(buffer[:n], []byte("\r\n\r\n")); len(sdp) > 0 && !agreed {
			h.must(h.RemoteAnswer(sdp))
			agreed = true
		}
		if bytes.HasPrefix(buffer, []byte("SIP/2.0 200")) {
			answers--
			to = string(regexp.MustCompile(`(?m)^To: [^\r]*`).Find(buffer[:n]))
		}
		if _, fields, _ := bytes.Cut(buffer[:n], []byte("\r\n")); bytes.HasPrefix(buffer, []byte("INFO ")) { // an audit
			_, err = fmt.Fprintf(conn, "SIP/2.0 200 OK\r\n%s", fields)
			h.must(err)
		}
	}
	return func(method string, cseq int) {
		_, err := fmt.Fprintf(conn, "%[1]s sip:%[2]s SIP/2.0\r\nVia: SIP/2.0/UDP %[3]s;branch=z9hG4bK%[1]s\r\nMax-Forwards: 70\r\n"+
			"From: <sip:caller@%[3]s>;tag=1\r\n%[4]s\r\nCall-ID: without-ack\r\nCSeq: %[5]d %[1]s\r\nContent-Length: 0\r\n\r\n",
			method, node, conn.LocalAddr(), to, cseq)
		h.must(err)
	}
}

func (p *pair) onlyRecord() store.XDR {
	p.Helper()
	p.eventually("the stay is settled", func() bool { return len(p.xdrs()) == 1 })
	return p.xdrs()[0]
}

func TestACallerWhoMissesTheAnswerPaysNothing(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	h := p.handset(1, 0)
	h.set(func() { h.gone = true })
	h.callWithoutACK(1, offeranswer.SendRecv)
	if x := p.onlyRecord(); store.TotalOf(x) != 0 || x.Duration != 0 {
		t.Errorf("%s for %v (%s)", store.TotalOf(x), x.Duration, x.Cause)
	}
}

func TestAnAuditIsNoACK(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit, mediaTimeoutAt("a", 3*time.Second)) // audited after half of it
	h := p.handset(1, 0)
	h.set(func() { h.gone = true })
	h.callWithoutACK(4, offeranswer.SendRecv)
	p.nodes["a"].engine.Node.ReleaseAll()
	if x := p.onlyRecord(); store.TotalOf(x) != 0 {
		t.Errorf("%s for %v (%s)", store.TotalOf(x), x.Duration, x.Cause)
	}
}

func TestAByeShowsThatTheCallerHadTheAnswer(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	p.handset(1, 0).callWithoutACK(4, offeranswer.RecvOnly)("BYE", 2)
	if x := p.onlyRecord(); store.TotalOf(x) == 0 || x.Cause != store.CauseHangup {
		t.Errorf("%s for %v (%s)", store.TotalOf(x), x.Duration, x.Cause)
	}
}

// awaitNoAudio returns how many packets were sent until the audio stopped.
func (p *pair) awaitNoAudio() uint64 {
	media := p.onlyCall("a").Leg.Live()
	sent, changed := media.Stats().Sent, time.Now()
	p.eventually("the audio stops", func() bool {
		if now := media.Stats().Sent; now != sent {
			sent, changed = now, time.Now()
		}
		return sent > 0 && time.Since(changed) > 2*time.Second
	})
	return sent
}

func TestACallerWhoStopsWithoutAnACKNeitherHearsNorPays(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit, mediaTimeoutAt("a", time.Hour))
	h := p.handset(1, 0)
	send := h.callWithoutACK(3, offeranswer.SendRecv)
	h.set(func() { h.gone = true })
	p.awaitNoAudio()
	bye := time.Now()
	send("BYE", 2)
	if x := p.onlyRecord(); store.TotalOf(x) == 0 || x.Cause != store.CauseHangup || !x.EndedAt.Before(bye) {
		t.Errorf("%s, until %v before the BYE (%s)", store.TotalOf(x), bye.Sub(x.EndedAt), x.Cause)
	}
}

func TestAListenerGetsNoAudioUntilItsACK(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	send := p.handset(1, 0).callWithoutACK(1, offeranswer.RecvOnly)
	media, sent := p.onlyCall("a").Leg.Live(), p.awaitNoAudio()
	send("ACK", 1)
	p.eventually("the audio is back", func() bool { return media.Stats().Sent > sent })
	send("BYE", 2)
	p.onlyRecord()
}

func TestACallerWhoSendsMediaPaysWithoutAnACK(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	p.handset(1, 0).callWithoutACK(4, offeranswer.SendOnly) // 3.5 s, with an excuse for silence
	p.nodes["a"].engine.Node.ReleaseAll()
	if x := p.onlyRecord(); store.TotalOf(x) == 0 {
		t.Errorf("nothing is charged for %v (%s)", x.Duration, x.Cause)
	}
}

func TestALostDialogIsChargedUntilItsLastRTP(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	p := newPair(t, money.Unit)
	h := p.handset(1, 0)
	h.callWithoutACK(9, offeranswer.SendRecv) // 8.5 s before the node gives the ACK up, which is less than the media timeout
	h.set(func() { h.gone = true })
	gone := time.Now()
	if x := p.onlyRecord(); store.TotalOf(x) == 0 || x.Cause != store.CauseLost || x.EndedAt.Sub(gone).Abs() > 4*time.Second {
		t.Errorf("%s, until %v after the last RTP (%s)", store.TotalOf(x), x.EndedAt.Sub(gone), x.Cause)
	}
}

// silentCaller returns a caller in the room whose RTP has stopped, and the checkpoint that says so.
func (p *pair) silentCaller(ctx context.Context) (h *handset, k checkpoint) {
	p.nodes["a"].engine.Node.MediaTimeout = time.Hour // an audit would be a sign of life
	h = p.handset(0, 0)
	h.call(ctx, 0, "a")
	h.sendKeys(testCode + "#")
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil })
	p.eventually("its RTP has arrived", func() bool {
		return p.nodes["a"].engine.Node.Calls.Matching(callinfo.Filter{})[0].Leg.Live().Stats().Received > 0
	})
	h.set(func() { h.gone = true })
	p.eventually("its absence is replicated", func() bool { k, _ = p.kept(); return k.Absent > 0 })
	return h, k
}

// The caller's RTP stops, and its node fails before the media timeout.
func TestAnUnreachedCallerIsChargedUntilItsLastRTP(t *testing.T) {
	t.Parallel()
	for name, restarted := range map[string]bool{"another node": false, "a node that has started since": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, 100*money.Unit)
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			h, k := p.silentCaller(ctx)
			h.dialog.Abandon()
			p.strangers.Store(restarted)
			id := p.take(ctx, "b")
			x := p.onlyRecord()
			p.nodes["a"].engine.Lost(id, true)
			if talked := max(k.Stay.Lasted-k.Absent, 0); x.Cause != store.CauseNodeFailure || x.Duration > talked+time.Second {
				t.Errorf("charged for %v (%s), with RTP for %v", x.Duration, x.Cause, talked)
			}
		})
	}
}

func TestASilentCallerIsProbedAfterAStall(t *testing.T) {
	t.Parallel()
	for name, hungUp := range map[string]bool{"its BYE was lost": true, "it is still there": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, 100*money.Unit)
			h, k := p.silentCaller(t.Context())
			if hungUp {
				h.dialog.Abandon()
			}
			c, thawed := p.nodes["a"].engine.Node.Calls.Get(k.Call.ID), time.Now()
			p.must(c.InTurn(func() error { c.Failover.Thawed(thawed.Add(-time.Second)); return nil }))
			if !hungUp {
				p.eventually("it is known to have survived", func() (survived bool) {
					p.must(c.InTurn(func() error { survived = c.Failover.Outage() == 0; return nil }))
					return survived
				})
				h.hangUp(t.Context())
			}
			x, talked := p.onlyRecord(), max(k.Stay.Lasted-k.Absent, 0)
			if x.Cause != store.CauseHangup || hungUp && x.Duration > talked+time.Second || !hungUp && x.EndedAt.Before(thawed) {
				t.Errorf("charged for %v (%s), until %v after the stall, with RTP for %v", x.Duration, x.Cause, x.EndedAt.Sub(thawed), talked)
			}
		})
	}
}

// Both parties lose their nodes, and the silent one is given up before the other is back.
func TestTheOtherPartyIsChargedUntilTheLastRTP(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	first, second := p.connecting(ctx, "a")
	second.lift()
	first.hears(tone.Caller(1), true)
	first.set(func() { first.gone = true })
	first.dialog.Abandon()
	gone := time.Now()
	var silent, other map[store.CallID][]byte
	p.eventually("both checkpoints have the silence", func() bool {
		for id, state := range p.states() {
			var k checkpoint
			p.must(json.Unmarshal(state, &k))
			if k.Absent > 0 {
				silent = map[store.CallID][]byte{id: state}
			} else if k.PeerSilentAfter > 0 {
				other = map[store.CallID][]byte{id: state}
			}
		}
		return silent != nil && other != nil
	})
	for id := range p.states() {
		p.nodes["a"].engine.Lost(id, false)
		p.nodes["b"].engine.Lost(id, false)
	}
	corrected := func() (all []store.XDR) {
		return slices.DeleteFunc(p.xdrs(), func(x store.XDR) bool { return x.Correction.At.IsZero() })
	}
	p.eventually("the nodes have let go", func() bool { return len(p.xdrs()) == 2 })
	p.takeThese(ctx, "c", silent)
	p.eventually("the silent party is settled", func() bool { return len(corrected()) == 1 })
	p.takeThese(ctx, "c", other)
	p.eventually("the other is settled", func() bool { return len(corrected()) == 2 })
	for _, x := range corrected() {
		if over := x.Correction.EndedAt.Sub(gone); over > 2*time.Second {
			t.Errorf("the call to %s is charged until %v after the last RTP (%s)", x.Called, over, x.Correction.Cause)
		}
	}
}

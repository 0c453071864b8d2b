package leg

import (
	"context"
	"math"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// announcer is a callee's media, which sends a tone.
type announcer struct {
	media *session.Session
	local offeranswer.Local
	voice []int16
	ticks int
}

// announce returns a callee's SDP answer to an offer.
func announce(t *testing.T, l *Leg, offer []byte, hz float64) (*announcer, []byte) {
	t.Helper()
	first := uint16(loopback.Ports(t, 2))
	ports, err := sockets.NewPorts(netip.MustParseAddr("127.0.0.1"), first, first+1)
	must(t, err)
	a := &announcer{voice: tone.Sine(8000, hz, -20, time.Second).Samples}
	a.media, err = session.Open(ports, codec.Standard())
	must(t, err)
	t.Cleanup(a.media.Close)
	a.local = offeranswer.Local{Addr: a.media.Addr(), SessionID: 1, Version: 1, Secrets: a.media.Secrets()}
	answer, agreed, err := offeranswer.Answer(offer, codec.Standard().Formats(), a.local)
	must(t, err)
	must(t, a.media.Apply(agreed, l.config.Media.Now()))
	l.config.Media.Add(a)
	t.Cleanup(func() { l.config.Media.Remove(a) })
	return a, answer
}

func (a *announcer) Tick(now time.Duration, by *session.Traffic) {
	by.Receive(a.media, now)
	by.Send(a.media, a.voice[a.ticks%50*160:][:160])
	a.ticks++
}

// toneListener notes which of two tones the latest frame has.
type toneListener struct{ heard atomic.Int32 }

func (*toneListener) Prepare() {}

func (l *toneListener) Hear(frame []int16, _ time.Duration, _ int) {
	crossings := 0
	for i := 1; i < len(frame); i++ {
		if frame[i-1] < 0 && frame[i] >= 0 {
			crossings++
		}
	}
	l.heard.Store(int32((crossings + 5) / 10 * 500))
}

func (l *toneListener) await(t *testing.T, hz int32) {
	t.Helper()
	tick, timeout := time.NewTicker(session.FrameTime), time.After(30*time.Second)
	defer tick.Stop()
	for l.heard.Load() != hz {
		select {
		case <-tick.C:
		case <-timeout:
			t.Fatalf("the listener hears %d Hz, want %d", l.heard.Load(), hz)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The newest early dialog is heard, with its own keys. When it ends, the one before is heard again.
func TestEncryptedEarlyMediaOfAFork(t *testing.T) {
	for _, keying := range []offeranswer.Keying{offeranswer.SDES, offeranswer.DTLS} {
		t.Run(string(keying), func(t *testing.T) {
			t.Parallel()
			l, _ := open(t, Peer{})
			ctx, stop := context.WithCancel(t.Context())
			var running sync.WaitGroup
			running.Go(func() { _ = l.config.Media.Run(ctx) })
			defer running.Wait()
			defer stop()
			listener := &toneListener{}
			l.Early().Listen(listener)
			l.Encrypt(offeranswer.Profile{Keying: keying})
			busy := &signaling.StatusError{Status: 486}
			l.Dialer = func(_ context.Context, r signaling.DialRequest, _ signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
				offer, err := r.MakeOffer(netip.MustParseAddr("127.0.0.1"), math.MaxInt)
				must(t, err)
				one, sdp := announce(t, l, offer, 500)
				r.Early.EarlyAnswer("one", sdp)
				listener.await(t, 500)
				plain, err := offeranswer.Offer(codec.Standard().Formats(), one.local, offeranswer.SendRecv)
				must(t, err)
				if _, err := r.Early.EarlyOffer("one", plain); err == nil {
					t.Error("an UPDATE turns the encryption off")
				}
				if keying == offeranswer.SDES { // the callees of one process have the same DTLS certificate
					_, sdp = announce(t, l, offer, 1500)
					r.Early.EarlyAnswer("two", sdp)
					listener.await(t, 1500)
					r.Early.EarlyEnded("two")
					listener.await(t, 500)
				}
				return nil, nil, busy
			}
			if err := l.Dial(ctx, signaling.DialRequest{Target: "sip:callee@127.0.0.1"}, []string{"PCMU"}); err != busy {
				t.Errorf("Dial: %v", err)
			}
			if l.Early().audio != nil {
				t.Error("the session is still ticked")
			}
		})
	}
}

func TestKeysBeforeTheAnswerAreLimited(t *testing.T) {
	t.Parallel()
	l, _ := open(t, Peer{})
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	var running sync.WaitGroup
	running.Go(func() { _ = l.config.Media.Run(ctx) })
	defer running.Wait()
	defer stop()
	var got []byte
	l.Early().keys = maxEarlyKeys - 2
	l.Dialer = func(_ context.Context, r signaling.DialRequest, _ signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
		offer, err := r.MakeOffer(netip.MustParseAddr("127.0.0.1"), math.MaxInt)
		must(t, err)
		callee, sdp := announce(t, l, offer, 500)
		r.Early.EarlyAnswer("one", sdp)
		for _, key := range []byte("123") {
			l.Early().Press(key)
		}
		l.media.Press('#') // marks the end
		for tick := time.Tick(session.FrameTime); len(got) < 3 && ctx.Err() == nil; <-tick {
			if key, _, is := callee.media.Digit(); is {
				got = append(got, byte(key))
			}
		}
		return nil, nil, context.Canceled
	}
	if err := l.Dial(ctx, signaling.DialRequest{Target: "sip:callee@127.0.0.1"}, []string{"PCMU"}); string(got) != "12#" {
		t.Errorf("the callee gets %q: %v", got, err)
	}
}

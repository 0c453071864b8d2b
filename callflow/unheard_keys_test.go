package callflow

import (
	"context"
	"errors"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A relayed caller mutes itself after its focus has failed, before that is detected. It is muted at the next focus, and never heard there.
func TestMutedWhileTheFocusIsLost(t *testing.T) {
	t.Parallel()
	for name, info := range map[string]bool{"telephone events": false, "SIP INFO": true} {
		t.Run(name, func(t *testing.T) { mutedWhileTheFocusIsLost(newOldPair(t, 100*money.Unit), info) })
	}
}

func mutedWhileTheFocusIsLost(p *pair, info bool) {
	ctx, cancel := context.WithTimeout(p.Context(), 2*time.Minute)
	defer cancel()
	away := p.dial(ctx, 0, "a", baresip.Options{InfoDigits: info})
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.must(errors.Join(away.Hears(ctx, tone.Caller(1), time.Second), near.Hears(ctx, tone.Caller(0), time.Second)))

	c := store.Place{Site: "here", Node: "c"}
	p.focus.Store(&c)
	p.loseAudio("a", "b")
	p.parted.Store(true)
	p.must(away.SendDigits(ctx, "*6"))
	before := p.in("c") == 0 // otherwise the machine is slow, and the digit came after the move
	p.eventually("it is at the other node", func() bool { return p.in("c") == 1 })
	p.eventually("its mute is in the history", func() bool {
		list, err := p.store.ListConferences(ctx, store.Scope{}, p.room.ID, false, store.Page{})
		p.must(err)
		var events []store.ConferenceEvent
		for _, conf := range list {
			if conf.Focus == c {
				events, err = p.store.ConferenceEvents(ctx, store.Scope{}, conf.ID, time.Time{})
				p.must(err)
			}
		}
		for i, e := range events {
			if e.Kind == string(roster.Muted) {
				if back := events[i-1]; before && (back.Kind != string(roster.Returned) || !back.At.Equal(e.At)) {
					p.Errorf("it was heard from %v to %v", back, e)
				}
				return true
			}
		}
		return false
	})
	p.parted.Store(false)
	p.must(away.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// Only the audio to the caller is lost, so the focus gets its *6 and mutes it. The next focus must not replay the digits and unmute it,
// even if the ingress has missed the participant state. A caller who has pressed nothing is heard.
func TestMuteIsNotTakenBackByAMove(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ untold, muted bool }{"muted": {false, true}, "muted, untold": {true, true}, "untold": {true, false}} {
		t.Run(name, func(t *testing.T) { movesAsItWas(newOldPair(t, 100*money.Unit), c.untold, c.muted) })
	}
}

func movesAsItWas(p *pair, untold, muted bool) {
	ctx, cancel := context.WithTimeout(p.Context(), 2*time.Minute)
	defer cancel()
	for untold && len(p.untold) < cap(p.untold) {
		p.untold <- errUnreachable // it tries once a second
	}
	away := p.dial(ctx, 0, "a", baresip.Options{})
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.must(errors.Join(away.Hears(ctx, tone.Caller(1), time.Second), near.Hears(ctx, tone.Caller(0), time.Second)))
	c := store.Place{Site: "here", Node: "c"}
	p.focus.Store(&c)
	p.loseAudio("b")
	if muted {
		p.must(away.SendDigits(ctx, "*6"))
	}
	p.has("c", "as it was", func(m *roster.Member) bool { return m.Muted == muted && !m.MutedByModerator })
	p.must(away.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// loseAudio drops the RTP between these nodes.
func (p *pair) loseAudio(nodes ...string) {
	hole, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	p.must(err)
	p.Cleanup(func() { _ = hole.Close() })
	toFocus, port := p.leg("a"), hole.LocalAddr().(*net.UDPAddr).AddrPort()
	if slices.Contains(nodes, "a") {
		p.must(toFocus.divert(int(port.Port())))
	}
	if slices.Contains(nodes, "b") {
		there, _ := p.nodes["b"].engine.Focus.Participant(toFocus.participant)
		astray := there.Live().Agreed()
		astray.Remote = port
		p.must(there.Live().Apply(astray, p.nodes["b"].media.Now()))
	}
}

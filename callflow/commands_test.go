package callflow

import (
	"context"
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// joins has a handset call a node and key the code in.
func (p *pair) joins(n int, node string) *handset {
	h := p.handset(n, 0)
	h.call(p.Context(), n, node)
	h.sendKeys(testCode + "#")
	return h
}

// has waits until the conference at a node has a member who is so.
func (p *pair) has(node, what string, is func(*roster.Member) bool) {
	p.Helper()
	p.eventually("node "+node+" has a caller who is "+what, func() bool {
		for _, conf := range p.nodes[node].host.Conferences() {
			for _, told := range p.nodes[node].host.Running(conference.Question{Conference: conf.ID()}) {
				events, err := conference.History(told.Events)
				p.must(err)
				for _, m := range roster.Replay(events).Members() {
					if is(m) {
						return true
					}
				}
			}
		}
		return false
	})
}

// anyhow is true of every member. A caller has its seat a little before it is one.
func anyhow(*roster.Member) bool { return true }

// The focus lives, and misses that a caller is back from hold. It is told again.
func TestCommandIsRepeated(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h := p.joins(0, "a")
	p.entered("a", 1)
	h.renegotiate(t.Context(), "PCMU", offeranswer.SendOnly)
	p.has("b", "on hold", func(m *roster.Member) bool { return m.OnHold })
	p.unsent <- context.DeadlineExceeded
	h.renegotiate(t.Context(), "PCMU", offeranswer.SendRecv)
	p.has("b", "back", func(m *roster.Member) bool { return !m.OnHold })
	h.hangUp(t.Context())
	p.nothingLeft()
}

// The conference ends under a caller's mute, and refuses it. The next one has the caller muted.
func TestRefusedMuteIsTakenAlong(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h := p.joins(0, "a")
	p.entered("a", 1)
	p.unsent <- roster.ErrEnded
	h.sendKeys("*6")
	p.eventually("the site knows of the mute", func() bool { k, _ := p.kept(); return len(p.unsent) == 0 && k.Standing.Muted })
	p.moveToC()
	p.has("c", "muted", func(m *roster.Member) bool { return m.Muted })
	h.hangUp(t.Context())
	p.nothingLeft()
}

// A muted caller presses *6 after another node has taken its call over, and before it is back in the conference. It is heard.
func TestKeysDuringATakeOver(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h := p.joins(0, "a")
	p.entered("a", 1)
	h.sendKeys("*6")
	p.has("b", "muted", func(m *roster.Member) bool { return m.Muted })
	p.eventually("the site knows of the mute", func() bool { k, _ := p.kept(); return k.Standing.Muted })
	p.fails <- errors.New("no seat yet")
	p.fails <- errors.New("no seat yet")
	id := p.take(t.Context(), "c")
	h.sendKeys("*6")
	p.nodes["a"].engine.Lost(id, false)
	near := p.joins(1, "b")
	near.hearsAnew(tone.Caller(0))
	h.hangUp(t.Context())
	near.hangUp(t.Context())
	p.nothingLeft()
}

// A telephone holds the call before it is in. The room does not get its music.
func TestHeldOnTheWayIn(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h := p.handset(0, 0)
	h.call(t.Context(), 0, "a")
	h.renegotiate(t.Context(), "PCMU", offeranswer.SendOnly)
	h.sendKeys(testCode + "#")
	p.has("b", "on hold", func(m *roster.Member) bool { return m.OnHold })
	h.hangUp(t.Context())
	p.nothingLeft()
}

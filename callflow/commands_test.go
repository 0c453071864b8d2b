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

// joins makes a handset call a node and enter the code.
func (p *pair) joins(n int, node string) *handset {
	h := p.handset(n, 0)
	h.call(p.Context(), n, node)
	h.sendKeys(testCode + "#")
	return h
}

// has waits until a member of the conference at a node matches a predicate.
func (p *pair) has(node, what string, is func(*roster.Member) bool) {
	p.Helper()
	p.eventually("node "+node+" has a caller who is "+what, func() bool {
		for _, conf := range p.nodes[node].host.Conferences() {
			for _, told := range p.nodes[node].host.Running(conference.Query{Conference: conf.ID()}) {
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

// anyhow matches every member. A caller has its seat shortly before it becomes a member.
func anyhow(*roster.Member) bool { return true }

// A live focus misses that a caller has resumed from hold. The command is resent.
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

// An ending conference refuses a caller's mute. The caller is muted in the next one.
func TestRefusedMuteIsTakenAlong(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h := p.joins(0, "a")
	p.entered("a", 1)
	p.unsent <- roster.ErrEnded
	h.sendKeys("*6")
	p.eventually("the site knows of the mute", func() bool { k, _ := p.kept(); return len(p.unsent) == 0 && k.ParticipantState.Muted })
	p.moveToC()
	p.has("c", "muted", func(m *roster.Member) bool { return m.Muted })
	h.hangUp(t.Context())
	p.nothingLeft()
}

// A muted caller presses *6 after a failover, before it has rejoined. It is unmuted.
func TestDigitsDuringAFailover(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h := p.joins(0, "a")
	p.entered("a", 1)
	h.sendKeys("*6")
	p.has("b", "muted", func(m *roster.Member) bool { return m.Muted })
	p.eventually("the site knows of the mute", func() bool { k, _ := p.kept(); return k.ParticipantState.Muted })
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

// A phone holds the call before it has joined. The room does not hear its music.
func TestHoldWhileJoining(t *testing.T) {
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

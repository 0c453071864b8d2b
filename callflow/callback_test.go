package callflow

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A participant who was lost is called, presses a key, and is in the conference again: muted, as it was. If it is
// lost a second time, it is left alone.
func TestLostParticipantIsCalledBack(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	p.room.CallBack = true
	ear := p.ear()
	h := p.invite(ctx, "a", p.handset(0, ear.port))
	h.lift()
	p.confirms("a")
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.called("a", "*6")
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))

	h.set(func() { h.gone = true })
	<-h.ended
	h.set(func() { h.gone = false })
	<-h.rang
	<-h.talks
	ear.hearsSaid(promptSound(t, prompt.CallLost))
	p.confirms("a")
	p.entered("a", 1)
	h.hears(tone.Caller(1), true)
	p.must(near.HearsNone(ctx, 2*time.Second, tone.Caller(0)))
	p.called("a", "*6")
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))

	h.set(func() { h.gone = true })
	<-h.ended
	p.must(near.Hangup(ctx))
	p.nothingLeft()
	if len(h.rang) != 0 {
		t.Error("it was called twice")
	}
}

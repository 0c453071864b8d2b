package callflow

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// talk has a handset at node a and a phone at node b, which is their focus.
type talk struct {
	*pair
	ctx    context.Context
	remote *handset
	near   *baresip.Phone
}

func newTalk(p *pair, change func(*handset), pretended uint16) *talk {
	p.Helper()
	ctx, cancel := context.WithTimeout(p.Context(), 2*time.Minute)
	p.Cleanup(cancel)
	t := &talk{pair: p, ctx: ctx, remote: p.handset(0, pretended)}
	if change != nil {
		change(t.remote)
	}
	t.remote.call(ctx, 0, "a")
	t.toggles(testCode+"#", func(ctx context.Context) error { return t.forwarded(ctx, "a") })
	t.near = p.dial(ctx, 1, "b", baresip.Options{})
	t.bothHear()
	return t
}

// forwarded waits until a node's only call has joined at another node.
func (p *pair) forwarded(ctx context.Context, node string) error {
	for tick := time.NewTicker(10 * time.Millisecond); p.leg(node) == nil; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// toggles repeats digits until they take effect, because tones have gaps on a busy machine.
func (t *talk) toggles(keys string, effect func(context.Context) error) {
	t.Helper()
	for {
		t.remote.press(keys)
		ctx, cancel := context.WithTimeout(t.ctx, 8*time.Second)
		err := effect(ctx)
		cancel()
		if err == nil {
			return
		}
		t.must(t.ctx.Err())
	}
}

func (t *talk) bothHear() {
	t.Helper()
	t.remote.hears(tone.Caller(1), true)
	t.must(t.near.Hears(t.ctx, tone.Caller(0), time.Second))
}

// leave ends the handset's call, checks for leaks, and returns the stay's record.
func (t *talk) leave() store.XDR {
	t.Helper()
	_ = t.remote.dialog.Hangup(t.ctx, signaling.Reason{})
	t.must(t.near.Hangup(t.ctx))
	t.eventually("both are settled", func() bool { return len(t.xdrs()) == 2 })
	t.nothingLeft()
	list := t.xdrs()
	return list[slices.IndexFunc(list, func(x store.XDR) bool { return x.Caller == "caller0" })]
}

// quality returns the media quality in a record.
func (p *pair) quality(x store.XDR) (q mediastats.Quality) {
	p.Helper()
	p.must(json.Unmarshal(x.Quality, &q))
	return q
}

// A relayed caller's codec change reaches the focus.
func TestRelayedCodecChange(t *testing.T) {
	t.Parallel()
	k := newTalk(newOldPair(t, 100*money.Unit), nil, 0)
	k.remote.renegotiate(k.ctx, "PCMA", offeranswer.SendRecv)
	k.eventually("the focus knows of the codec", func() bool {
		there, _ := k.nodes["b"].engine.Focus.Participant(k.leg("a").participant)
		return there.Live().Agreed().Format.Name == "PCMA"
	})
	k.bothHear()
	k.leave()
}

// A caller who dies is released, and pays only until it was last heard.
func TestForwardedCallerFallsSilent(t *testing.T) {
	t.Parallel()
	k := newTalk(newPair(t, 100*money.Unit), nil, 0)
	k.remote.dies()
	k.eventually("it is released", func() bool { return len(k.xdrs()) > 0 })
	released := time.Now()
	if x := k.leave(); x.Cause != store.CauseMediaTimeout || released.Sub(x.EndedAt) < mediaTimeout {
		t.Errorf("released at %v: %+v", released, x)
	}
}

// An ejected caller hears the reason from its ingress.
func TestForwardedCallerHearsTheFarewell(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ear := p.ear()
	k := newTalk(p, nil, ear.port)
	k.must(k.nodes["b"].host.Conferences()[0].Do(conference.Command{Verb: conference.Eject, Participant: k.leg("a").participant, By: conference.By{API: "test"}}))
	ear.hearsSaid(promptSound(t, prompt.Ejected))
	<-k.remote.ended
	if x := k.leave(); x.Cause != store.CauseEjected {
		t.Errorf("%+v", x)
	}
}

func promptSound(t *testing.T, id prompt.ID) tone.Sound {
	t.Helper()
	library, err := loadPrompts()
	if err != nil {
		t.Fatal(err)
	}
	clip := library.Clip(prompt.DefaultLanguage, id, prompt.Narrowband)
	return tone.Sound{Rate: clip.Rate, Samples: clip.PCM}
}

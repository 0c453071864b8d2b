package callflow

import (
	"context"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// hearsMusic waits for a second of sound that is neither ringback nor the other party.
func (h *handset) hearsMusic(other *handset) {
	h.Helper()
	h.eventually("a handset hears music", func() bool {
		heard := h.newest(time.Second).Samples
		has := func(frequency float64) bool { return tone.Heard(heard, 8000, 0, time.Second, frequency) }
		return len(heard) == 8000 && tone.RMS(heard[:2000]) > -40 && tone.RMS(heard[6000:]) > -40 && !has(425) && !has(other.says) &&
			!tone.Heard(heard, 8000, 0, time.Second/4, other.says)
	})
}

// Either party hears music while the other's phone holds, in each of the ways that phones do that.
func TestHeldPartyHearsMusic(t *testing.T) {
	t.Parallel()
	for _, node := range []string{"a", "b"} { // the conference is at b
		t.Run(node, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, 100*money.Unit)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			first, second := p.connecting(ctx, node)
			second.lift()
			first.hears(second.says, true)
			for _, c := range []struct {
				holder, held *handset
				direction    offeranswer.Direction
			}{{first, second, offeranswer.SendOnly}, {second, first, offeranswer.Inactive}, {first, second, offeranswer.SendRecv}} {
				addr := c.holder.sdpAddr
				if c.direction == offeranswer.SendRecv { // as in RFC 2543
					c.holder.set(func() { c.holder.sdpAddr = netip.AddrPortFrom(netip.IPv4Unspecified(), addr.Port()) })
				}
				c.holder.renegotiate(ctx, "PCMU", c.direction)
				c.held.hearsMusic(c.holder)
				c.holder.set(func() { c.holder.sdpAddr = addr })
				c.holder.renegotiate(ctx, "PCMU", offeranswer.SendRecv)
				c.held.hears(c.holder.says, true)
			}
			first.hangUp(ctx)
			<-second.ended
		})
	}
}

// lateMusic is a customer's music, a tone, which takes until loaded is closed.
type lateMusic struct {
	tone   float64
	loaded chan struct{}
}

func (m lateMusic) Uploads(context.Context, string) ([]prompt.Upload, error) {
	<-m.loaded
	return []prompt.Upload{{ID: "1", Prompt: prompt.Music}}, nil
}

func (m lateMusic) Sound(context.Context, string) ([]byte, error) {
	pcm := tone.Sine(prompt.Wideband, m.tone, -20, 5*time.Second).Samples
	law := make([]byte, len(pcm))
	_, err := g711.MuLaw().Encode(law, pcm)
	return law, err
}

// A node that only mixes a bridge's party loads the customer's music too, and switches to it during a hold.
func TestCustomersMusicAwayFromTheFocus(t *testing.T) {
	t.Parallel()
	music := lateMusic{tone.Caller(5), make(chan struct{})}
	library, err := prompt.Load()
	if err != nil {
		t.Fatal(err)
	}
	library.Serve(music)
	p := startPair(t, billing.DefaultPolicy(), 100*money.Unit, false, func(node string) (*prompt.Library, error) {
		if node == "a" { // the conference is at b
			return library, nil
		}
		return loadPrompts()
	})
	p.run(library.Run)
	load := sync.OnceFunc(func() { close(music.loaded) })
	defer load()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first, second := p.connecting(ctx, "a")
	second.lift()
	first.hears(second.says, true)
	second.renegotiate(ctx, "PCMU", offeranswer.SendOnly)
	first.hearsMusic(second)
	load()
	first.hears(music.tone, true)
	first.hangUp(ctx)
	<-second.ended
}

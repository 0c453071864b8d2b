package mixer

import (
	"slices"
	"testing"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/dtmf"
)

// restTap notes the peak of one port's voice, and that of everything else in the tracks and the mix.
type restTap struct {
	deafTap
	port       *Port
	voice      [maxFrame]int16
	peak, rest int16
}

func (r *restTap) Voice(p *Port, _ int, pcm []int16) {
	if p != r.port {
		r.rest = max(r.rest, slices.Max(pcm))
		return
	}
	copy(r.voice[:], pcm)
	r.peak = max(r.peak, slices.Max(pcm))
}

func (r *restTap) Frame(_ int, mix []int16) {
	for i, sample := range mix {
		r.rest = max(r.rest, sample-r.voice[i])
	}
}

// The sender has negotiated events, and the other party talks meanwhile.
func TestTonesReachTheListenerButNotTheTap(t *testing.T) {
	var pcm []int16
	for _, d := range "1550" {
		tone, _ := dtmf.Generate(dtmf.Digit(d), 8000, 100*time.Millisecond, -10)
		pcm = slices.Concat(pcm, tone, make([]int16, 1000))
	}
	tones := make([]byte, len(pcm))
	_, _ = g711.MuLaw().Encode(tones, pcm)
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		l.route(false)
		l.a.loud = 0
		l.run(20)
		tap := &restTap{port: l.b.port}
		l.nodes[len(l.nodes)-1].mixer.SetTap(WithoutTones(tap))
		l.b.heard = nil
		for payload := range slices.Chunk(tones, 160) {
			l.send(func(p *rtp.Packet) { p.Payload = payload })
		}
		if heard := slices.Max(l.b.heard); heard < 5000 || tap.rest > 100 || float64(tap.peak) < l.b.loud/2 {
			l.Errorf("the tones are heard at %d and tapped at %d, and the other party is tapped at %d", heard, tap.rest, tap.peak)
		}
	})
}

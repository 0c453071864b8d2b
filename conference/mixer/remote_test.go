package mixer

import (
	"slices"
	"testing"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/link"
)

// newSteadyConference has a and b at two nodes, whose link has proved steady, and a third caller at a's node. All are silent.
func newSteadyConference(t *testing.T) (l *bridgeLab, local *caller) {
	l = &bridgeLab{T: t, links: map[*caller]link.Passthrough{}, read: map[*caller]uint64{},
		nodes: []*lab{newLabOf(t, Config{}), newLabOf(t, Config{})}}
	l.a, l.b = l.nodes[0].join("PCMU", 330, talk), l.nodes[1].join("PCMU", 0, talk)
	l.nodes[0].renegotiate(l.a, withoutEvents)
	l.connect()
	l.run(120)
	l.a.freq = 0
	l.run(100)
	l.b.heard = nil
	return l, l.nodes[0].join("PCMU", 0, talk)
}

// A caller at another node hears a voice in the same tick as a local one, but neither tones nor muted audio.
func TestASteadyLinkAddsNoTickAndLeaksNothing(t *testing.T) {
	l, local := newSteadyConference(t)
	l.a.freq = 500
	l.run(10)
	for range 10 {
		local.listen(t)
	}
	if here, there := onset(local.heard), onset(l.b.heard); here < 0 || here/160 != there/160 {
		t.Errorf("the tone begins at sample %d, and at the other node at %d; want the same frame", here, there)
	}

	l.a.freq = 0
	l.run(10)
	l.b.heard = nil
	for payload := range slices.Chunk(pinTones(), 160) {
		l.send(func(p *rtp.Packet) { p.Payload = payload })
	}
	l.run(10)
	if pressed, _ := l.digits(); pressed != "1550" || slices.Max(l.b.heard) > 100 {
		t.Errorf("the digits %q are heard at %d, want silence", pressed, slices.Max(l.b.heard))
	}

	l.a.freq = 500
	l.run(10)
	l.a.port.SetMode(Mode{Hears: true})
	l.a.freq, l.b.heard = 1700, nil
	l.run(40)
	if level := l.b.level(1700); level > 20 {
		t.Errorf("a muted caller is heard at %.0f", level)
	}
}

func onset(pcm []int16) int { return slices.IndexFunc(pcm, func(v int16) bool { return v > 300 }) }

package mixer

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/pion/rtp"
)

// record has all nodes tap the call, as those of a recorded one do. It returns the tap at b's node.
func (l *bridgeLab) record() (tap *listener) {
	l.recorded = true
	l.route(true)
	for _, n := range l.nodes {
		tap = &listener{voices: map[*Port]*caller{}}
		n.mixer.SetTap(tap)
	}
	return tap
}

// wantUntouched has a send noise in bursts, which no jitter buffer would leave as it is.
func (l *bridgeLab) wantUntouched() {
	l.Helper()
	l.a.noise, l.got = 500, nil
	var said []byte
	for round := range 20 {
		late := 1 + round%5
		for range late - 1 {
			l.tick()
		}
		for range late {
			l.a.speak(l)
			said = append(said, l.a.said...)
		}
		l.tick()
	}
	if !bytes.Equal(l.payloads(), said) {
		l.Error("the listener should get the samples unchanged")
	}
}

func TestARecordedBridgeKeepsTheSamplesOfAModem(t *testing.T) {
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		tap := l.record()
		l.run(100)
		l.wantForwarded()
		tap.mix.heard = nil
		l.b.port.Play(0, Pause(200*time.Millisecond))
		l.run(150)
		if frames := len(tap.mix.heard) / 160; frames != 150 {
			l.Errorf("the tap has got %d frames, want one for each of 150 ticks", frames)
		}
		l.wantForwarded()
		tap.mix.heard, tap.mix.format = tap.mix.heard[100*160:], l.a.format
		if a, b := tap.mix.level(l.a.freq), tap.mix.level(l.b.freq); min(a, b) < 3600 {
			l.Errorf("the parties are recorded at %.0f and %.0f, want some 4000", a, b)
		}
		l.wantUntouched()
	})
}

// The focus has neither party's call, and gets the packets that one sends to the other's node.
func TestAThirdNodeRecordsRelayedPackets(t *testing.T) {
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		if len(l.nodes) == 1 {
			return
		}
		tap := l.record()
		l.nodes[1].mixer.Remove(l.b.port)
		l.run(50)
		tap.mix.heard, tap.mix.format = nil, l.a.format
		l.run(50)
		if level := tap.mix.level(l.a.freq); level < 3600 || !l.a.port.party.exported {
			l.Errorf("the party is recorded at %.0f, want some 4000 from its packets", level)
		}
	})
}

// The tones of a party without events must be blanked, which only a mixer does wholly. So its audio is mixed until it is a fax.
func TestARecordedPartyWithoutEventsPassesOnlyAFax(t *testing.T) {
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		l.a.loud, l.b.loud = 0, 0
		l.renegotiate(l.a, withoutEvents)
		tap := l.record()
		l.run(100)
		for payload := range slices.Chunk(pinTones(), 160) {
			l.send(func(p *rtp.Packet) { p.Payload = payload })
		}
		if peak := slices.Max(tap.mix.heard); peak > 100 {
			l.Errorf("a PIN is recorded at %d, want silence", peak)
		}
		l.a.freq, l.a.loud, l.b.freq, l.b.loud = 1100, 4000, 2100, 4000 // the calling tone, and the answer tone
		l.run(25)
		l.a.loud, l.b.loud = 0, 0
		l.run(100)
		l.wantForwarded()
		l.wantUntouched()
	})
}

// speakingWire is a Wire whose application can be made to speak.
type speakingWire struct {
	outputs
	speaks bool
}

func (w *speakingWire) Pull(frame []int16) bool {
	for i := range frame {
		frame[i] = 20000
	}
	return w.speaks
}

func TestAStreamedBridgeIsMixedOnlyIfTheApplicationSpeaks(t *testing.T) {
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		wire := &speakingWire{outputs: outputs{}}
		l.b.port.SetWire(wire)
		l.b.port.AddSpeechTap(wire)
		l.run(50)
		for _, name := range []string{"said", "heard", "speech"} {
			if pcm := wire.outputs[name]; len(pcm) < 50*160 || slices.Max(pcm) < 3600 {
				l.Errorf("%q has %d samples, want a second of a party", name, len(pcm))
			}
		}
		l.wantUntouched()
		wire.speaks, l.b.heard = true, nil
		l.run(10)
		if loud := slices.DeleteFunc(l.b.heard, func(v int16) bool { return v < 10000 }); len(loud) != 10*160 {
			l.Errorf("the party hears %d samples of the application, want all %d", len(loud), 10*160)
		}
	})
}

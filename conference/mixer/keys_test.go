package mixer

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

// randomDialling returns some keys with many repeats, and what arrives of them.
func randomDialling(r *rand.Rand, c *caller, h keyHabits) (keys string, arrivals []arrival) {
	for range 5 {
		keys += string("55550#*1"[r.IntN(8)])
	}
	sender := keySender{keyHabits: h, random: r, sequence: c.seq, timestamp: 160 * uint32(c.seq)}
	return keys, sender.dial(keys)
}

// deliver plays arrivals to a's port, and calls pressed for each key that its leg would report.
func (l *bridgeLab) deliver(arrivals []arrival, pressed func(dtmf.Digit)) {
	var presses dtmf.Presses
	end := arrivals[len(arrivals)-1].at + 1000
	for now := 0; now < end; now += 20 {
		take := func(d dtmf.Digit, how dtmf.Method) {
			if presses.Take(d, how, time.UnixMilli(int64(now))) {
				pressed(d)
			}
		}
		for ; len(arrivals) > 0 && arrivals[0].at <= now; arrivals = arrivals[1:] {
			if next := arrivals[0]; next.packet != nil {
				l.a.inject(l.T, 0, func(p *rtp.Packet) { *p = *next.packet })
			} else {
				take(next.info, dtmf.ByInfo)
			}
		}
		l.tick()
		for e, more := l.a.port.Next(); more; e, more = l.a.port.Next() {
			if e.InBand {
				take(e.Digit, dtmf.ByTone)
			} else {
				take(e.Digit, dtmf.ByEvent)
			}
		}
	}
}

// newRoomLab returns two callers in a room, of whom only a is tested.
func newRoomLab(t *testing.T, config Config, codec string, mode Mode) *bridgeLab {
	n := newLabOf(t, config)
	n.mixer.AllowForwarding(true)
	return &bridgeLab{T: t, nodes: []*lab{n}, read: map[*caller]uint64{}, a: n.join(codec, 330, mode), b: n.join(codec, 470, twoWay)}
}

func TestEachKeyArrivesOnceInMenusAndRooms(t *testing.T) {
	places := []struct {
		name   string
		config Config
		mode   Mode
	}{
		{"menu", Config{Solo: true}, Mode{}},
		{"room", Config{AutoGain: true}, twoWay},
		{"muted", Config{AutoGain: true}, Mode{Hears: true}},
		{"forwarded room", Config{}, twoWay},
	}
	for seed := range uint64(60) {
		place, r := places[seed%uint64(len(places))], rand.New(rand.NewPCG(seed, 1))
		t.Run(fmt.Sprint(place.name, " ", seed), func(t *testing.T) {
			l, habits := newRoomLab(t, place.config, "PCMU", place.mode), randomHabits(r)
			if !habits.Negotiates {
				l.nodes[0].renegotiate(l.a, withoutEvents)
			}
			l.run(60)
			keys, arrivals := randomDialling(r, l.a, habits)
			got := ""
			l.deliver(arrivals, func(d dtmf.Digit) { got += d.String() })
			if got != keys {
				t.Errorf("got %q, want %q from %+v", got, keys, habits)
			}
		})
	}
}

func TestEachKeyArrivesOnceAtTheOtherParty(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			atOneAndTwoNodes(t, "PCMU", []string{"PCMU", "PCMA"}[seed%2], func(l *bridgeLab) {
				r := rand.New(rand.NewPCG(seed, 2))
				habits, takesEvents, packetTime := randomHabits(r), r.IntN(3) > 0, time.Duration(10<<r.IntN(3))*time.Millisecond
				if !habits.Negotiates {
					l.nodes[0].renegotiate(l.a, withoutEvents)
				}
				l.nodes[0].renegotiate(l.b, func(m *offeranswer.Media) {
					if m.PacketTime = packetTime; !takesEvents {
						withoutEvents(m)
					}
				})
				l.route(true)
				l.run(120)
				l.wantForwarded()
				l.got = nil

				keys, arrivals := randomDialling(r, l.a, habits)
				l.deliver(arrivals, func(d dtmf.Digit) { // as a conference does
					if !l.a.port.Passed(d) {
						pcm, _ := dtmf.Generate(d, 8000, 100*time.Millisecond, -10)
						l.b.port.Press(d, tone{narrow: append(pcm, make([]int16, 640)...)})
					}
				})
				events, tones := l.eventsHeard(), l.tonesHeard()
				if takesEvents && habits.Negotiates && (habits.Events || habits.Info) {
					// The first tone has passed by the time that the sender is known to send them besides.
					tones = strings.TrimPrefix(tones, keys[:1])
				}
				if events+tones != keys {
					l.Errorf("got %q as events and %q as tones at %v, want %q from %+v", events, tones, packetTime, keys, habits)
				}
				l.wantOneStream()
			})
		})
	}
}

// eventsHeard returns the keys that b gets if it takes each change of an event's timestamp for a new one.
func (l *bridgeLab) eventsHeard() (keys string) {
	var last uint32
	for _, p := range l.got {
		if p.PayloadType == 101 && (keys == "" || p.Timestamp != last) {
			keys, last = keys+string(eventCodes[p.Payload[0]]), p.Timestamp
		}
	}
	return keys
}

// tonesHeard returns the keys in b's audio. It takes a short gap for loss, and conceals it.
func (l *bridgeLab) tonesHeard() (keys string) {
	var detector dtmf.Detector
	var end uint32
	for _, p := range l.got {
		if p.PayloadType == 101 {
			continue
		}
		if gap := int32(p.Timestamp - end); gap > 8*80 {
			detector.Pause()
		} else if gap > 0 {
			detector.Lost(int(gap))
		}
		pcm := make([]int16, len(p.Payload))
		_, _ = l.b.decoder.Decode(pcm, p.Payload)
		d, _ := detector.Process(pcm)
		keys, end = keys+d.String(), p.Timestamp+uint32(len(pcm))
	}
	return keys
}

// wantOneStream checks that b's packets have one SSRC and different sequence numbers, and that its clock does not jump.
func (l *bridgeLab) wantOneStream() {
	l.Helper()
	seen := map[uint16]bool{}
	for i, p := range l.got {
		before := l.got[max(i-1, 0)]
		if step := int32(p.Timestamp - before.Timestamp); seen[p.SequenceNumber] || p.SSRC != before.SSRC || max(step, -step) > 3*8000 {
			l.Fatalf("want one stream, got %+v after %+v", p.Header, before.Header)
		}
		seen[p.SequenceNumber] = true
	}
}

// sendTones has a send keys as tones, in its codec.
func (l *bridgeLab) sendTones(keys string) {
	rate := l.a.format.SampleRate
	for _, key := range keys {
		pcm, _ := dtmf.Generate(dtmf.Digit(key), rate, 100*time.Millisecond, -10)
		for frame := range slices.Chunk(append(pcm, make([]int16, len(pcm))...), rate/50) {
			payload := make([]byte, 160)
			if _, err := l.a.encoder.Encode(payload, frame); err != nil {
				l.Fatal(err)
			}
			l.send(func(p *rtp.Packet) { p.PayloadType, p.Payload = uint8(l.a.format.PayloadType), payload })
		}
	}
}

func TestTonesOfACallerWithEvents(t *testing.T) {
	for name, c := range map[string]struct {
		codec      string
		menu       bool
		eventFirst bool
		want       string
	}{
		"in a menu":                {codec: "G722", menu: true, want: "47"},
		"in a menu after an event": {codec: "PCMU", menu: true, eventFirst: true, want: "47"},
		"in a room after an event": {codec: "PCMU", eventFirst: true},
		"in a room with G.722":     {codec: "G722"},
	} {
		l := newRoomLab(t, Config{Solo: c.menu, AutoGain: true}, c.codec, Mode{})
		l.run(10)
		if c.eventFirst {
			l.press(1, 3)
			l.run(60)
			l.digits()
		}
		l.sendTones("47")
		if got, _ := l.digits(); got != c.want {
			t.Errorf("%s: %q count, want %q", name, got, c.want)
		}
	}
}

// A caller whose access code came as tones, alone or beside events, has its keys in the room too, and nobody hears them.
func TestARoomKnowsTonesFromTheAccessCode(t *testing.T) {
	for _, codec := range []string{"PCMU", "G722"} {
		for _, withEvents := range []bool{false, true} {
			l := newRoomLab(t, Config{Solo: !withEvents}, codec, twoWay)
			l.a.loud = 0
			l.run(10)
			if withEvents {
				l.press(1, 3)
			}
			l.sendTones("1")
			l.digits()
			room := New(Config{})
			for _, c := range []*caller{l.a, l.b} {
				l.nodes[0].mixer.Remove(c.port)
				room.Add(c.port)
				c.port.SetMode(twoWay)
			}
			l.nodes[0].mixer = room
			room.AllowForwarding(true)
			l.run(100)
			l.b.heard = nil
			l.sendTones("*6")
			if got, _ := l.digits(); got != "*6" || slices.Max(l.b.heard) > 2000 {
				t.Errorf("%s, with events %v: %q count and are heard at %d, want *6 and less than 2000", codec, withEvents, got, slices.Max(l.b.heard))
			}
		}
	}
}

package link

import (
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/quality"
)

// Loudness is what is known of a frame of a voice without listening to it.
type Loudness struct {
	Level float32 // dBFS, as the caller's telephone had sent it
	Voice bool    // it is speech, and not another sound
}

// octet is the loudness as RFC 6464 has it.
func (l Loudness) octet() byte {
	b := byte(min(max(-l.Level, 0), 127))
	if l.Voice {
		b |= 1 << 7
	}
	return b
}

func loudnessOf(b byte) Loudness {
	return Loudness{Level: -float32(b & 127), Voice: b&(1<<7) != 0}
}

// silence is how long a voice is listened to after its last datagram.
const silence = time.Second

// Voice is a caller of another node, as this one hears it.
type Voice struct {
	hub  *Hub
	id   ID
	from *Line
	wake func()

	mu       sync.Mutex
	coding   coding
	buffer   *playout.Buffer // nil: it is silent
	loudness Loudness
	heard    time.Duration // when its last datagram came
	meter    quality.Meter
	rated    quality.Counts // of the buffer, when it was last rated
}

// Expect has a participant's voice taken from its node. wake is called when there is something to Read, after
// a time in which there was not. It must not wait.
//
// Several may expect one participant: while a conference moves, a node can mix the old one and the new.
func (h *Hub) Expect(participant string, from *Line, wake func()) *Voice {
	v := &Voice{hub: h, id: IDOf(participant), from: from, wake: wake}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.voices[v.id] = append(slices.Clip(h.voices[v.id]), v)
	return v
}

// Close: the voice is expected no more.
func (v *Voice) Close() {
	v.hub.mu.Lock()
	defer v.hub.mu.Unlock()
	left := slices.DeleteFunc(slices.Clone(v.hub.voices[v.id]), func(other *Voice) bool { return other == v })
	if v.hub.voices[v.id] = left; len(left) == 0 {
		delete(v.hub.voices, v.id)
	}
}

// take takes a datagram in, of which the header is known to be there.
func (v *Voice) take(header, content []byte, now time.Duration) {
	if v.push(coding(header[1]&127), binary.BigEndian.Uint16(header[2:]), binary.BigEndian.Uint32(header[4:]), content, now) {
		v.wake()
	}
}

// push says whether the voice was silent before.
func (v *Voice) push(c coding, sequence uint16, stamp uint32, content []byte, now time.Duration) (begins bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	begins = v.buffer == nil
	if begins || v.coding != c {
		if !c.known() {
			return false
		}
		known := c.codec()
		decoder, err := known.NewDecoder(known.Format)
		if err != nil {
			return false
		}
		v.buffer, v.coding = playout.New(playout.Config{Decoder: decoder, ClockRate: c.clock(), SampleRate: c.rate(), BitRate: bitRate}), c
		v.rated = quality.Counts{}
	}
	v.heard, v.loudness = now, loudnessOf(content[0])
	v.buffer.Push(sequence, stamp, content[1:], now)
	v.rate(ratedPackets)
	return begins
}

// bitRate is that of plain.
const bitRate = 16 * wideband

// Read gives the next 20 ms, of n samples, for which pcm has room at any rate. sound says whether there is
// anything to hear. If n is 0 the voice has fallen silent; it is not to be read until wake is called.
func (v *Voice) Read(pcm []int16, now time.Duration) (n int, sound bool, l Loudness) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.buffer != nil && now-v.heard > silence {
		v.rate(fewPackets)
		v.buffer = nil
	}
	if v.buffer == nil {
		return 0, false, l
	}
	n = v.coding.rate() / 50
	return n, v.buffer.Read(pcm[:n]) != playout.Silence, v.loudness
}

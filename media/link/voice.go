package link

import (
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/quality"
)

// FrameInfo describes a frame without the need to decode it.
type FrameInfo struct {
	Level float32 // dBFS, as received from the caller's phone
	Voice bool    // the frame is speech
	// Concealed is set if a jitter buffer has made the frame up, at the speaker's node or at the receiver's.
	Concealed bool
}

// octet encodes Level and Voice as in RFC 6464.
func (info FrameInfo) octet() byte {
	b := byte(min(max(-info.Level, 0), 127))
	if info.Voice {
		b |= 1 << 7
	}
	return b
}

func frameInfoOf(b byte) FrameInfo {
	return FrameInfo{Level: -float32(b & 127), Voice: b&(1<<7) != 0}
}

// silence is how long a voice stays active after its last datagram.
const silence = time.Second

// Voice receives the audio of a caller at another node.
type Voice struct {
	hub  *Hub
	id   ID
	from *Link
	wake func()

	passthrough atomic.Pointer[func([]byte, time.Duration)]

	mu       sync.Mutex
	coding   coding
	buffer   *playout.Buffer // nil while silent
	schedule schedule
	info     FrameInfo
	madeUp   [64]bool      // by sequence number: the speaker's node has concealed that frame
	heard    time.Duration // when its last datagram came
	meter    quality.Meter
	rated    quality.Counts // of the buffer, when it was last rated
}

// Expect starts receiving a participant's audio from its node. wake is called when Read has audio again after an idle period, and must not
// block.
//
// A participant may be expected more than once: while a conference moves, a node can mix the old one and the new.
func (h *Hub) Expect(participant string, from *Link, wake func()) *Voice {
	v := &Voice{hub: h, id: IDOf(participant), from: from, wake: wake}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.voices[v.id] = append(slices.Clip(h.voices[v.id]), v)
	return v
}

// Close stops receiving the voice.
func (v *Voice) Close() {
	v.hub.mu.Lock()
	defer v.hub.mu.Unlock()
	left := slices.DeleteFunc(slices.Clone(v.hub.voices[v.id]), func(other *Voice) bool { return other == v })
	v.hub.voices[v.id] = left
	if len(left) == 0 {
		delete(v.hub.voices, v.id)
	}
}

// take processes a datagram whose header is known to be complete.
func (v *Voice) take(header, content []byte, now time.Duration) {
	if receive := v.passthrough.Load(); coding(header[1]) == passthrough && receive != nil {
		(*receive)(content, now)
	} else if v.push(header, content, now) {
		v.wake()
	}
}

// push reports whether the voice was silent before.
func (v *Voice) push(header, content []byte, now time.Duration) (begins bool) {
	c, first := coding(header[1]&^marker), header[1]&marker != 0
	sequence, stamp := binary.BigEndian.Uint16(header[2:]), binary.BigEndian.Uint32(header[4:])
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
		v.rated, v.schedule, first = quality.Counts{}, newSchedule(c), true
	}
	v.schedule.arrive(stamp, first, now, &v.from.jitter)
	v.heard, v.info = now, frameInfoOf(content[0])
	v.madeUp[int(sequence)%len(v.madeUp)] = header[0]&concealed != 0
	v.buffer.Push(sequence, stamp, content[1:], now)
	v.rate(ratedPackets)
	return begins
}

// Heard returns when the last datagram of an active voice came. It returns false if the voice is idle.
func (v *Voice) Heard() (time.Duration, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.heard, v.buffer != nil
}

// bitRate is the bit rate of the coding plain.
const bitRate = 16 * wideband

// Read writes the next 20 ms, n samples, to pcm, which must be large enough for any rate. sound reports whether they are audible. If n is
// 0 the voice is idle: do not read it until wake is called. due is when the tick should have begun: a late tick finds packets that
// the next one cannot count on. Without lowDelay, the voice is buffered as if its link were not steady.
func (v *Voice) Read(pcm []int16, due time.Duration, lowDelay bool) (n int, sound bool, info FrameInfo) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.buffer != nil && due-v.heard > silence {
		v.rate(fewPackets)
		v.buffer = nil
	}
	if v.buffer == nil {
		return 0, false, info
	}
	if stamp, steady := v.schedule.next(due); steady && lowDelay {
		v.buffer.Schedule(stamp)
	} else {
		v.buffer.Unschedule()
	}
	n = v.coding.rate() / 50
	status, info := v.buffer.Read(pcm[:n]), v.info
	info.Concealed = status == playout.Concealed || status == playout.Voice && v.madeUp[int(v.buffer.Played())%len(v.madeUp)]
	return n, status != playout.Silence, info
}

package caller

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/testenv/pcap"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The number of packets of a digit's telephone event, and of frames of pause after it. The last three packets have the end bit (RFC 4733
// section 2.5.1.4).
const (
	keyPackets = 7
	keyEnds    = 3
	keyPause   = 3
	keyDelay   = 10 // frames from the answer to the first digit
	allKeys    = "0123456789*#ABCD"
)

// level is that of the tone in dBFS: loud enough to be heard in a mix of many.
const level = -26

// Voice generates a caller's packets, one per 20 ms: a looped sound, and digits as telephone events (RFC 4733). It has no clock, socket or
// lock.
type Voice struct {
	sequence  uint16
	timestamp uint32
	ssrc      uint32
	silent    bool
	codec     pcap.Codec
	sound     []byte // in that codec
	at        int    // in sound

	keys  string
	pause int    // frames before the next digit
	step  int    // of the current digit
	began uint32 // timestamp of the current digit
}

// NewVoice returns a voice that loops a µ-law sound.
func NewVoice(sound []byte) *Voice {
	return &Voice{sequence: uint16(rand.Uint32()), timestamp: rand.Uint32(), ssrc: rand.Uint32(), sound: sound, pause: keyDelay}
}

// Use changes the codec.
func (v *Voice) Use(codec pcap.Codec) {
	if codec == v.codec {
		return
	}
	sound := make([]byte, len(v.sound))
	for i, b := range v.sound {
		sound[i] = codec.Encode(v.codec.Decode(b))
	}
	v.codec, v.sound = codec, sound
}

// steady is the sound of a tone, in whole Hz; 0: silence.
func steady(hertz int) (ulaw []byte) {
	sound := tone.Silence(rate, frame)
	if hertz > 0 {
		sound = tone.Sine(rate, float64(hertz), level, time.Second)
	}
	for _, s := range sound.Samples {
		ulaw = append(ulaw, pcap.PCMU.Encode(s))
	}
	return ulaw
}

// checkKeys rejects invalid DTMF digits.
func checkKeys(keys string) error {
	for _, k := range keys {
		if !strings.ContainsRune(allKeys, k) {
			return fmt.Errorf("%q is no telephone key: there are %s", k, allKeys)
		}
	}
	return nil
}

// Press queues DTMF digits. It returns an error for an invalid one.
func (v *Voice) Press(keys string) error {
	if err := checkKeys(keys); err != nil {
		return err
	}
	v.keys += keys
	return nil
}

// Pressing reports whether digits are still queued.
func (v *Voice) Pressing() bool { return v.keys != "" }

// Mute has silence sent instead of the sound, or the sound again.
func (v *Voice) Mute(on bool) { v.silent = on }

// Next appends the next packet to b. event is the payload type of telephone events.
func (v *Voice) Next(b []byte, event uint8) []byte {
	v.sequence++
	v.timestamp += samples
	if v.pause > 0 {
		v.pause--
	} else if v.keys != "" {
		return v.key(b, event)
	}
	b = v.header(b, uint8(v.codec), v.timestamp)
	if v.silent {
		for range samples {
			b = append(b, v.codec.Encode(0))
		}
		return b
	}
	for left := samples; left > 0; {
		part := v.sound[v.at:min(v.at+left, len(v.sound))]
		b = append(b, part...)
		v.at = (v.at + len(part)) % len(v.sound)
		left -= len(part)
	}
	return b
}

func (v *Voice) header(b []byte, payload uint8, timestamp uint32) []byte {
	b = append(b, 0x80, payload)
	b = binary.BigEndian.AppendUint16(b, v.sequence)
	b = binary.BigEndian.AppendUint32(b, timestamp)
	return binary.BigEndian.AppendUint32(b, v.ssrc)
}

// key appends a packet of the first queued digit (RFC 4733 section 2.3).
func (v *Voice) key(b []byte, event uint8) []byte {
	payload, flags := event, byte(10) // the volume, -10 dBm0
	if v.step == 0 {
		v.began = v.timestamp
		payload |= 0x80 // the marker: a new event
	}
	steps := min(v.step+1, keyPackets-keyEnds+1) // the packets of the end are alike
	if v.step >= keyPackets-keyEnds {
		flags |= 0x80
	}
	b = v.header(b, payload, v.began)
	b = append(b, byte(strings.IndexByte(allKeys, v.keys[0])), flags)
	b = binary.BigEndian.AppendUint16(b, uint16(steps*samples))
	v.step++
	if v.step == keyPackets {
		v.step, v.keys, v.pause = 0, v.keys[1:], keyPause
	}
	return b
}

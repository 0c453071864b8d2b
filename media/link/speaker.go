package link

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/conclave-voice/conclave/media/codec"
)

// Speaker sends a local caller's audio to other nodes. To may be called at any time; Say, Pause and Miss only by its mixer's tick.
type Speaker struct {
	participant string
	to          atomic.Pointer[audience]

	ssrc     uint32
	sequence uint16
	ticks    uint32
	speaks   bool // in the previous tick
	encoders map[coding]codec.Encoder
	convert  converter
	content  []byte
	datagram []byte
	passed   struct{ content, datagram []byte } // for Passthrough
}

// audience is a speaker's stream name and destinations.
type audience struct {
	id    ID
	links []*Link
}

// WhisperName returns the stream name of a participant's whisper to one listener. A node plays it to nobody until it expects that name.
func WhisperName(participant, listener string) string { return participant + " to " + listener }

// PartName returns the stream name of a participant's audio for a part of the conference, such as a breakout room. It protects the audio
// as WhisperName does.
func PartName(participant, part string) string { return participant + " in " + part }

// Speaker returns a new speaker without destinations.
func (h *Hub) Speaker(participant string) *Speaker {
	s := &Speaker{participant: participant, ssrc: rand.Uint32(), ticks: rand.Uint32N(1 << 24), encoders: map[coding]codec.Encoder{}}
	s.To(nil)
	return s
}

// Rename gives the stream another participant's name, from the next call of To on. Do not call both at once.
func (s *Speaker) Rename(participant string) { s.participant = participant }

// To sets the nodes that receive the audio.
func (s *Speaker) To(lines []*Link) { s.to.Store(&audience{IDOf(s.participant), lines}) }

// ToOne sends the audio to one participant only, over the given link. With a nil link, no other node receives it.
func (s *Speaker) ToOne(listener string, line *Link) {
	to := audience{id: IDOf(WhisperName(s.participant, listener))}
	if line != nil {
		to.links = []*Link{line}
	}
	s.to.Store(&to)
}

// ToPart sends the audio to a part of the conference, over the given links.
func (s *Speaker) ToPart(part string, lines []*Link) {
	s.to.Store(&audience{IDOf(PartName(s.participant, part)), lines})
}

// Pause advances by 20 ms of silence.
func (s *Speaker) Pause() {
	s.ticks++
	s.speaks = false
}

// Miss advances past ticks that a busy node has skipped. Otherwise receivers would delay all later audio by that time.
func (s *Speaker) Miss(ticks int) { s.ticks += uint32(ticks) }

// Say sends 20 ms of audio, at any rate that a call may have. It encodes once per coding.
func (s *Speaker) Say(pcm []int16, rate int, info FrameInfo) {
	to := s.to.Load()
	if len(to.links) == 0 {
		s.Pause()
		return
	}
	s.ticks++
	s.sequence++
	begins := !s.speaks
	s.speaks = true
	if rate != 8000 && rate != wideband {
		pcm = s.convert.run(pcm, rate)
	}
	for _, c := range []coding{narrow, plain, wide} {
		coded := false
		for _, line := range to.links {
			if codingFor(rate, line.sameSite) != c {
				continue
			}
			if !coded && !s.encode(c, to.id, pcm, info) {
				break
			}
			coded = true
			s.datagram = line.send(s.datagram[:0], s.header(c, begins, info.Concealed), s.content)
		}
	}
}

// marker is set in the second octet of the header when a talkspurt begins.
const marker = 1 << 7

// concealed is set in the first octet for FrameInfo.Concealed. It is RTP's extension bit, which no release has another use for. In a capture,
// the upper half of the datagram's counter reads as an empty extension.
const concealed = 1 << 4

func (s *Speaker) header(c coding, begins, madeUp bool) (b [headerLength]byte) {
	b[0], b[1] = 2<<6, byte(c)
	if madeUp {
		b[0] |= concealed
	}
	if begins {
		b[1] |= marker
	}
	binary.BigEndian.PutUint16(b[2:], s.sequence)
	binary.BigEndian.PutUint32(b[4:], s.ticks*uint32(c.clock()/50))
	binary.BigEndian.PutUint32(b[8:], s.ssrc)
	return b
}

// encode builds the content: the speaker's ID, the loudness and the audio.
func (s *Speaker) encode(c coding, id ID, pcm []int16, info FrameInfo) bool {
	encoder := s.encoders[c]
	if encoder == nil {
		known := c.codec()
		var err error
		if encoder, err = known.NewEncoder(known.Format); err != nil {
			return false
		}
		s.encoders[c] = encoder
	}
	s.content = append(append(s.content[:0], id[:]...), info.octet())
	begin := len(s.content)
	s.content = slices.Grow(s.content, 2*len(pcm))
	n, err := encoder.Encode(s.content[begin:cap(s.content)], pcm)
	s.content = s.content[:begin+n]
	return err == nil && n > 0
}

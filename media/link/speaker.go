package link

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/conclave-voice/conclave/media/codec"
)

// Speaker is a caller of this node, as other nodes hear it. To may be called at any time, Say, Pause and Miss by the
// tick of its mixer.
type Speaker struct {
	participant string
	to          atomic.Pointer[audience]

	ssrc     uint32
	sequence uint16
	ticks    uint32
	speaks   bool // it did in the tick before
	encoders map[coding]codec.Encoder
	convert  converter
	content  []byte
	datagram []byte
}

// audience is who hears a speaker, and by which name.
type audience struct {
	id    ID
	lines []*Line
}

// AsideTo names what a participant says to another one alone. As long as a node does not expect a voice by this
// name, it plays it to nobody.
func AsideTo(participant, listener string) string { return participant + " to " + listener }

// Within names what a participant says to a part of the conference, such as a breakout room. It is protected as by AsideTo.
func Within(participant, part string) string { return participant + " in " + part }

// Speaker makes one that nobody hears yet.
func (h *Hub) Speaker(participant string) *Speaker {
	s := &Speaker{participant: participant, ssrc: rand.Uint32(), ticks: rand.Uint32N(1 << 24), encoders: map[coding]codec.Encoder{}}
	s.To(nil)
	return s
}

// To says which nodes hear it from now on.
func (s *Speaker) To(lines []*Line) { s.to.Store(&audience{IDOf(s.participant), lines}) }

// ToOne has one participant alone hear it, at the node to which the line leads; nil: at no other node.
func (s *Speaker) ToOne(listener string, line *Line) {
	to := audience{id: IDOf(AsideTo(s.participant, listener))}
	if line != nil {
		to.lines = []*Line{line}
	}
	s.to.Store(&to)
}

// ToPart has a part of the conference hear it, at the nodes to which the lines lead.
func (s *Speaker) ToPart(part string, lines []*Line) {
	s.to.Store(&audience{IDOf(Within(s.participant, part)), lines})
}

// Pause lets 20 ms pass in which it is silent.
func (s *Speaker) Pause() {
	s.ticks++
	s.speaks = false
}

// Miss lets ticks pass that a busy node has left out. Without that, others would play all that follows later by so much.
func (s *Speaker) Miss(ticks int) { s.ticks += uint32(ticks) }

// Say sends 20 ms of its voice, at any rate that a call may have. Each coding is made once for all nodes.
func (s *Speaker) Say(pcm []int16, rate int, l Loudness) {
	to := s.to.Load()
	if len(to.lines) == 0 {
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
		for _, line := range to.lines {
			if codingFor(rate, line.near) != c {
				continue
			}
			if !coded && !s.encode(c, to.id, pcm, l) {
				break
			}
			coded = true
			s.datagram = line.send(s.datagram[:0], s.header(c, begins), s.content)
		}
	}
}

func (s *Speaker) header(c coding, begins bool) (b [headerLength]byte) {
	b[0], b[1] = 2<<6, byte(c)
	if begins {
		b[1] |= 1 << 7 // the marker: a talkspurt begins
	}
	binary.BigEndian.PutUint16(b[2:], s.sequence)
	binary.BigEndian.PutUint32(b[4:], s.ticks*uint32(c.clock()/50))
	binary.BigEndian.PutUint32(b[8:], s.ssrc)
	return b
}

// encode makes content: who speaks, how loud, and the voice.
func (s *Speaker) encode(c coding, id ID, pcm []int16, l Loudness) bool {
	encoder := s.encoders[c]
	if encoder == nil {
		known := c.codec()
		var err error
		if encoder, err = known.NewEncoder(known.Format); err != nil {
			return false
		}
		s.encoders[c] = encoder
	}
	s.content = append(append(s.content[:0], id[:]...), l.octet())
	begin := len(s.content)
	s.content = slices.Grow(s.content, 2*len(pcm))
	n, err := encoder.Encode(s.content[begin:cap(s.content)], pcm)
	s.content = s.content[:begin+n]
	return err == nil && n > 0
}

package crowd

import (
	"encoding/binary"
	"time"

	"github.com/pion/rtp"
	"golang.org/x/net/ipv4"

	"github.com/conclave-voice/conclave/chaos/crowd/signature"
	"github.com/conclave-voice/conclave/testenv/arrival"
	"github.com/conclave-voice/conclave/testenv/pcap"
)

// listener hears all lines, one after the other.
type listener struct {
	crowd    *Crowd
	analyzer *signature.Analyzer
	chord    signature.Chord
	batch    []ipv4.Message
}

// atOnce is how many packets are read at once. More wait for the next time.
const atOnce = 8

func newListener(c *Crowd) *listener {
	l := &listener{crowd: c, analyzer: signature.NewAnalyzer(), batch: make([]ipv4.Message, atOnce)}
	for i := range l.batch {
		l.batch[i].Buffers, l.batch[i].OOB = [][]byte{make([]byte, 2048)}, make([]byte, arrival.Control)
	}
	return l
}

// listen takes what a line was sent, and says whether the call goes on.
func (h *listener) listen(l *line) bool {
	for {
		n, err := l.audio.read(h.batch)
		if err != nil {
			break // nothing there, or an ICMP error about a packet of ours: the node may be away
		}
		for _, m := range h.batch[:n] {
			h.take(l, m.Buffers[0][:m.N], arrival.Time(m.OOB[:m.NN]))
		}
		if n < len(h.batch) {
			break
		}
	}
	if over := l.call.Over(); !over.IsZero() {
		l.caller.finish(over)
		if !l.caller.room.group {
			h.crowd.gone(l.caller, over)
		}
		return false
	}
	l.caller.wait(l.last)
	return true
}

// take takes a packet, and listens when there are enough: who is late to read them hears
// all the same.
func (h *listener) take(l *line, b []byte, at time.Time) {
	timestamp, source, audio, ok := payload(b, l.codec)
	if !ok {
		return
	}
	if at.Sub(l.last) >= silentFrom {
		l.caller.silent(l.last.Add(frame), at)
	}
	if !l.playout.take(source, timestamp, len(audio), at) {
		l.caller.interrupted()
		l.ear.Restart()
		l.looked = time.Time{}
	}
	l.last = at
	l.fresh++
	l.ear.Take(timestamp, audio)
	if l.fresh >= int(look/frame) && l.ear.Full() {
		l.fresh = 0
		h.hear(l)
	}
}

// payload reads a packet of a codec, and returns its audio in µ-law.
func payload(b []byte, codec pcap.Codec) (timestamp, source uint32, audio []byte, ok bool) {
	if len(b) < 12 || b[0]>>6 != 2 || b[1]&0x7f != uint8(codec) {
		return 0, 0, nil, false
	}
	audio = b[12:]
	if b[0]&0x3f != 0 { // with padding, an extension or contributing sources
		var p rtp.Packet
		if p.Unmarshal(b) != nil {
			return 0, 0, nil, false
		}
		audio = p.Payload
	}
	if codec == pcap.PCMA {
		for i, sample := range audio {
			audio[i] = fromALaw[sample]
		}
	}
	return binary.BigEndian.Uint32(b[4:]), binary.BigEndian.Uint32(b[8:]), audio, true
}

var fromALaw = func() (table [256]byte) {
	for i := range table {
		table[i] = pcap.PCMU.Encode(pcap.PCMA.Decode(byte(i)))
	}
	return table
}()

// hear finds out who is heard on a line.
func (h *listener) hear(l *line) {
	h.analyzer.Hear(&l.ear, &h.chord)
	// What the ear keeps ends a frame after the last packet came; most weight is in the middle.
	to := l.last.Add(frame - signature.Kept/2 + look/2)
	from := l.looked
	if from.IsZero() || to.Sub(from) > 2*look || to.Before(from) {
		from = to.Add(-look)
	}
	l.looked = to

	present := h.chord.Tones()
	if l.caller.hearsChannel.Load() {
		present = h.chord.TonesOfChannel()
	}
	in := !l.caller.in().IsZero()
	var explained signature.Set
	var who, doubtful []*Caller
	for _, m := range l.caller.room.all() {
		switch {
		case !present.HasPair(m.pair):
		case in && l.caller.mayHear(m):
			who = append(who, m)
			explained.AddPair(m.pair)
		default:
			doubtful = append(doubtful, m)
		}
	}
	// An announcement may pass for anybody for a moment. So only what lasts counts of those who
	// should not be heard, and before the caller is in its room of all.
	certain := l.strangers.Watch(&h.chord, present.Without(explained))
	lasting := from.Add(-(signature.Lasting - 1) * look)
	if !in {
		from = lasting
	}
	var accused []int
	for _, m := range doubtful {
		switch {
		case explained.HasPair(m.pair) || !certain.With(explained).HasPair(m.pair):
			continue
		case l.caller.mayHear(m):
			who = append(who, m)
		default:
			accused = append(accused, m.id)
		}
		explained.AddPair(m.pair)
	}
	if strange := certain.Without(explained); strange != (signature.Set{}) {
		accused = append(accused, h.crowd.whose(strange, present, l.caller.room.name)...)
	}
	l.caller.hears(from, to, who, accused, lasting)
}

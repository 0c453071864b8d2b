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

// listener analyses the audio of all calls in turn.
type listener struct {
	crowd    *Crowd
	analyzer *signature.Analyzer
	chord    signature.Spectrum
	batch    []ipv4.Message
}

// readBatch is the number of packets per read. The rest wait for the next.
const readBatch = 8

func newListener(c *Crowd) *listener {
	l := &listener{crowd: c, analyzer: signature.NewAnalyzer(), batch: make([]ipv4.Message, readBatch)}
	for i := range l.batch {
		l.batch[i].Buffers, l.batch[i].OOB = [][]byte{make([]byte, 2048)}, make([]byte, arrival.Control)
	}
	return l
}

// listen reads a call's packets, and reports whether the call is still active.
func (h *listener) listen(l *callAudio) bool {
	for {
		n, err := l.audio.read(h.batch)
		if err != nil {
			break // no packet, or an ICMP error: the node may be unavailable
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

// take buffers a packet, and analyses when there are enough, so that a late reader misses nothing.
func (h *listener) take(l *callAudio, b []byte, at time.Time) {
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

// hear identifies the callers audible in a call.
func (h *listener) hear(l *callAudio) {
	h.analyzer.Hear(&l.ear, &h.chord)
	// The buffer ends a frame after the last packet arrived, and its middle has most weight.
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
	// An announcement may briefly resemble any caller. So unexpected callers count only if they persist, and before the join so do all
	// callers.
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

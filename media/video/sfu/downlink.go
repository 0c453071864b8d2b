package sfu

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/bandwidth"
	"github.com/conclave-voice/conclave/media/video/selection"
)

const (
	estimateInterval = 100 * time.Millisecond
	// overhead is the bytes that IP, UDP, RTP and SRTP add to a payload.
	overhead = 20 + 8 + 20 + 16
	// maxPadding is the most that one packet can have (RFC 3550 section 5.1).
	maxPadding = 255
	// A receiver may cause keyFrameBurst key frames of a slot at once, and then one per keyFrameCost. All receivers pay for each.
	keyFrameBurst, keyFrameCost = 3, 2 * time.Second
)

// downlink sends RTP to an endpoint.
type downlink struct {
	peer   *Peer
	codecs []video.Codec
	slots  []*slot
	view   selection.View

	estimator     *bandwidth.Estimator
	numbered      bool // packets have transport-wide sequence numbers
	remb          int  // the endpoint's own estimate; 0 if it has none
	estimateTimer timer
	repairBudget  int // bytes

	// The last plan.
	tiles   []Tile
	desired int
	wants   bool
	notice  Notice
}

// slot is an output with its RTP state.
type slot struct {
	output
	Slot
	usedAt          time.Duration
	repairs         uint16 // the last sequence number of RTX
	packets, octets uint32
	needsKeyFrame   bool
	keyFrameDebt    time.Duration // the time until which earlier requests are paid for
}

func (d *downlink) init(p *Peer) {
	c := &p.config
	d.peer, d.estimator = p, bandwidth.NewEstimator()
	if c.InitialBandwidth > 0 {
		d.estimator.Assume(c.InitialBandwidth)
	}
	d.numbered = c.Extensions.TransportSequence != 0 && len(c.Slots) > 0 && len(c.Out) > 0
	for _, f := range c.Out {
		// Without RTX, a repeated packet with a new number would reuse SRTP's key stream for different content.
		d.codecs, d.numbered = append(d.codecs, f.Codec), d.numbered && f.RTX != 0
	}
	for _, ids := range c.Slots {
		s := &slot{Slot: ids, output: output{hasParameterSets: c.HasParameterSets}}
		s.write = func(packet video.Packet) { d.forward(s, packet) }
		d.slots = append(d.slots, s)
	}
}

func (d *downlink) bandwidth() int {
	return min(d.estimator.Rate(), cmp.Or(d.remb, math.MaxInt))
}

// plan fills the slots.
func (d *downlink) plan(o offer) {
	m := d.peer.member
	receiver := selection.Receiver{View: d.view, Participant: m.ID, Codecs: d.codecs, Bandwidth: d.bandwidth()}
	receiver.Tiles = min(receiver.Tiles, len(d.slots))
	plan := selection.Select(o.candidates, receiver)
	d.wants = m.Sees && receiver.Tiles > 0 && len(plan.Choices) > 0
	if !m.Sees || !d.peer.enabled() {
		d.stop()
		return
	}
	d.tiles, d.desired, d.notice = make([]Tile, len(plan.Choices)), plan.Desired, ""
	if plan.Shed {
		d.notice = Overload
	} else if plan.Starved {
		d.notice = LowBandwidth
	}

	targets := make([]*layer, len(d.slots))
	for i, choice := range plan.Choices { // a source keeps its slot
		t := o.tracks[choice.Candidate]
		d.tiles[i] = Tile{t.source(), selection.Paused, t.voiceDelay().Milliseconds()}
		at := slices.IndexFunc(d.slots, func(s *slot) bool { return s.target != nil && s.target.track == t })
		if choice.Layer != selection.Paused && at >= 0 {
			d.tiles[i].Slot, targets[at] = at, t.layers[choice.Layer]
		}
	}
	for i, choice := range plan.Choices {
		if choice.Layer == selection.Paused {
			continue
		}
		t := o.tracks[choice.Candidate]
		t.want(choice.Wanted)
		if d.tiles[i].Slot == selection.Paused {
			at := d.vacate(targets)
			d.tiles[i].Slot, targets[at] = at, t.layers[choice.Layer]
		}
		d.slots[d.tiles[i].Slot].usedAt = t.room.now
	}
	for i, s := range d.slots {
		s.aim(targets[i])
	}
}

// vacate returns the slot that has been free for longest, so that no late frame of its last source appears under the new name. An
// endpoint with one slot shows no names, and keeps the old picture until the new one begins.
func (d *downlink) vacate(targets []*layer) int {
	at := slices.Index(targets, nil)
	for i, s := range d.slots {
		if targets[i] == nil && s.usedAt < d.slots[at].usedAt {
			at = i
		}
	}
	if len(d.slots) > 1 {
		d.slots[at].aim(nil)
	}
	return at
}

func (d *downlink) stop() {
	for _, s := range d.slots {
		s.aim(nil)
	}
	d.tiles, d.desired, d.notice = nil, 0, ""
}

func (d *downlink) format(c video.Codec) Format { return d.peer.config.Out[slices.Index(d.codecs, c)] }

func (d *downlink) forward(s *slot, p video.Packet) {
	r := d.peer.room.Load()
	s.packets, s.octets = s.packets+1, s.octets+uint32(len(p.Payload))
	s.needsKeyFrame = s.needsKeyFrame && !p.KeyFrame
	d.peer.countActive(r.now)
	b := d.header(r, d.format(p.Codec).PayloadType, s.SSRC, p, len(p.Payload))
	if len(p.Payload) == 0 { // its sequence number must not be missed
		b = pad(b, 4)
	}
	d.send(r, append(b, p.Payload...))
}

// retransmit answers a NACK.
func (d *downlink) retransmit(r *Room, s *slot, sequence uint16) {
	p, found := s.recall(sequence)
	if !found || d.repairBudget <= 0 {
		return
	}
	d.repairBudget -= overhead + len(p.Payload)
	d.peer.stats.Retransmitted++
	r.router.load.Retransmitted.Add(1)
	f := d.format(p.Codec)
	if f.RTX == 0 {
		d.forward(s, p)
		return
	}
	s.repairs++
	p.Sequence = int64(s.repairs)
	d.send(r, append(binary.BigEndian.AppendUint16(d.header(r, f.RTX, s.RTX, p, len(p.Payload)), sequence), p.Payload...))
}

// Bits of an RTP header (RFC 3550 section 5.1).
const rtpVersion, rtpPadding, rtpExtension, rtpMarker = 2 << 6, 1 << 5, 1 << 4, 1 << 7

// header begins a packet in the room's scratch buffer.
func (d *downlink) header(r *Room, payloadType uint8, ssrc uint32, p video.Packet, size int) []byte {
	if p.Marker {
		payloadType |= rtpMarker
	}
	b := binary.BigEndian.AppendUint16(append(r.scratch, rtpVersion, payloadType), uint16(p.Sequence))
	b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, p.Timestamp), ssrc)
	if !d.numbered {
		return b
	}
	b[0] |= rtpExtension
	b = append(b, 0xbe, 0xde, 0, 1, d.peer.config.Extensions.TransportSequence<<4|1) // RFC 8285 section 4.2
	return append(binary.BigEndian.AppendUint16(b, d.estimator.Sent(overhead+size, r.now)), 0)
}

func pad(b []byte, n int) []byte {
	b[0] |= rtpPadding
	return append(append(b, make([]byte, n-1)...), byte(n))
}

func (d *downlink) send(r *Room, packet []byte) {
	d.peer.stats.PacketsOut++
	r.router.load.PacketsOut.Add(1)
	r.bytesOut.Add(uint64(len(packet)))
	d.peer.config.Transport.WriteRTP(packet)
}

func (d *downlink) tick(r *Room) {
	if len(d.tiles) == 0 {
		return
	}
	if d.estimateTimer.due(r.now, estimateInterval) {
		perSecond := d.bandwidth() / 8 / 2 // repairs may take half of the bandwidth
		d.repairBudget = min(d.repairBudget+perSecond/int(time.Second/estimateInterval), perSecond)
		if d.numbered {
			d.estimator.Update(d.desired, r.now)
		}
	}
	for _, s := range d.slots {
		if s.needsKeyFrame && s.current != nil && s.keyFrameDebt <= r.now+(keyFrameBurst-1)*keyFrameCost {
			s.needsKeyFrame, s.current.needsKeyFrame, s.keyFrameDebt = false, true, max(s.keyFrameDebt, r.now)+keyFrameCost
		}
	}
	for d.estimator.Padding(r.now) > 0 {
		s := d.slots[0]
		s.repairs++
		p := video.Packet{Sequence: int64(s.repairs), Timestamp: s.splicer.Timestamp(r.now)}
		d.send(r, pad(d.header(r, d.peer.config.Out[0].RTX, s.RTX, p, maxPadding), maxPadding))
	}
}

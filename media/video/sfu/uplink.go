package sfu

import (
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/stream"
)

const (
	// feedbackInterval is that of the transport-wide feedback, by which a browser estimates its own bandwidth.
	feedbackInterval = 100 * time.Millisecond
	// maxStreams bounds the SSRCs of an endpoint. Each layer has two, and one RTCP report has room for 31.
	maxStreams = 24
	// maxPackets is how many RTP and RTCP packets an endpoint may send in a second: four times a camera and a screen.
	maxPackets = 2500
)

// uplink receives the RTP of an endpoint.
type uplink struct {
	peer      *Peer
	ssrc      uint32 // ours, as the sender of feedback
	published [video.Kinds][]Encoding
	packetAt  [video.Kinds]time.Duration
	streams   map[uint32]*inbound
	packet    rtp.Packet

	arrivals      *twcc.Recorder
	feedbackTimer timer
	allowance     int
	refillTimer   timer
}

// inbound is one SSRC. Browsers name its mid and rid only until they have a report about it.
type inbound struct {
	mid, rid string
	packetAt time.Duration

	highest, reported int64 // sequence numbers
	received, lost    int64 // since the last report; in all
	senderReport      uint32
	senderReportAt    time.Duration
}

func (u *uplink) init(p *Peer) {
	u.peer, u.ssrc, u.streams = p, rand.Uint32(), map[uint32]*inbound{}
	if slots := p.config.Slots; len(slots) > 0 {
		u.ssrc = slots[0].SSRC
	}
	u.arrivals = twcc.NewRecorder(u.ssrc)
}

// ReceiveRTP forwards a decrypted packet, which it may overwrite. age is how long ago it has reached the node.
func (p *Peer) ReceiveRTP(packet []byte, age time.Duration) {
	r := p.lock()
	defer r.mu.Unlock()
	u := &p.up
	if p.member == nil || !u.allows(r.now) || u.packet.Unmarshal(packet) != nil || len(u.packet.Payload) > video.MaxPayload {
		return
	}
	p.stats.PacketsIn++
	r.router.load.PacketsIn.Add(1)
	if number := u.extension(p.config.Extensions.TransportSequence); len(number) >= 2 {
		u.arrivals.Record(u.packet.SSRC, binary.BigEndian.Uint16(number), (r.now - age).Microseconds())
	}
	for _, f := range p.config.In {
		if repair := f.RTX != 0 && f.RTX == u.packet.PayloadType; repair || f.PayloadType == u.packet.PayloadType {
			u.deliver(f.Codec, repair, r.now)
			return
		}
	}
}

func (u *uplink) allows(now time.Duration) bool {
	if u.refillTimer.due(now, time.Second) {
		u.allowance = maxPackets
	}
	u.allowance--
	return u.allowance >= 0
}

func (u *uplink) extension(id uint8) []byte {
	if id == 0 {
		return nil
	}
	return u.packet.GetExtension(id)
}

// deliver gives the packet to its layer, if that is published and may be seen.
func (u *uplink) deliver(codec video.Codec, repair bool, now time.Duration) {
	l := u.layerOf(u.count(now), codec, now)
	in := &u.packet
	if l == nil || repair && (len(in.Payload) < 2 || l.buffer == nil) {
		return
	}
	p := video.Packet{Sequence: int64(in.SequenceNumber), Timestamp: in.Timestamp, Marker: in.Marker, Codec: codec, Payload: in.Payload}
	if repair {
		p.Sequence, p.Payload = int64(binary.BigEndian.Uint16(in.Payload)), in.Payload[2:]
	}
	p.Payload, p.KeyFrame = video.Normalize(codec, p.Payload)
	u.peer.countActive(now)
	if repair {
		l.forward(p)
	} else if lost := l.receive(in.SSRC, p); lost > 0 {
		u.peer.stats.Lost += uint64(lost)
		l.needsKeyFrame = l.needsKeyFrame || !u.peer.config.NACK && !p.KeyFrame
	}
}

// count returns the packet's stream, or nil if there are too many.
func (u *uplink) count(now time.Duration) *inbound {
	s := u.streams[u.packet.SSRC]
	if s == nil {
		if len(u.streams) == maxStreams {
			maps.DeleteFunc(u.streams, func(_ uint32, s *inbound) bool { return now-s.packetAt > idleTime })
			return nil
		}
		before := int64(u.packet.SequenceNumber) - 1
		s = &inbound{highest: before, reported: before}
		u.streams[u.packet.SSRC] = s
	}
	ids := u.peer.config.Extensions
	if s.mid == "" {
		s.mid = string(u.extension(ids.Mid))
	}
	if s.rid == "" {
		s.rid = string(u.extension(ids.RepairedRid))
	}
	if s.rid == "" {
		s.rid = string(u.extension(ids.Rid))
	}
	s.highest, s.packetAt = max(s.highest, stream.Extend(s.highest, u.packet.SequenceNumber)), now
	s.received++
	return s
}

func (u *uplink) layerOf(s *inbound, codec video.Codec, now time.Duration) *layer {
	for kind, encodings := range u.published {
		for i, e := range encodings {
			if s == nil || e.Mid != s.mid || e.Rid != s.rid || e.Codec != codec {
				continue
			}
			u.packetAt[kind] = now
			if t := u.peer.member.tracks[kind]; t != nil && i < len(t.layers) && t.layers[i].Codec == codec {
				return t.layers[i]
			}
		}
	}
	return nil
}

func (u *uplink) publishes(kind video.Kind, now time.Duration) bool {
	return len(u.published[kind]) > 0 && (!u.peer.config.Unannounced || now-u.packetAt[kind] < idleTime)
}

// layers returns those of a source that is on.
func (u *uplink) layers(kind video.Kind, now time.Duration) (layers []video.Layer) {
	if u.publishes(kind, now) {
		for _, e := range u.published[kind] {
			layers = append(layers, video.Layer{Codec: e.Codec, Height: min(max(e.Height, 0), maxHeight), Bitrate: min(max(e.Bitrate, 0), maxBitrate)})
		}
	}
	return layers
}

func (u *uplink) requestPackets(l *layer, sequences []uint16) {
	if u.peer.config.NACK {
		u.peer.sendFeedback(&rtcp.TransportLayerNack{SenderSSRC: u.ssrc, MediaSSRC: l.ssrc, Nacks: rtcp.NackPairsFromSequenceNumbers(sequences)})
	}
}

func (u *uplink) requestKeyFrame(l *layer) {
	l.track.room.router.load.KeyFrameRequests.Add(1)
	u.peer.sendFeedback(&rtcp.PictureLossIndication{SenderSSRC: u.ssrc, MediaSSRC: l.ssrc})
	if also := u.peer.config.RequestKeyFrame; also != nil {
		also()
	}
}

func (u *uplink) tick(now time.Duration) {
	if u.arrivals.PacketsHeld() > 0 && u.feedbackTimer.due(now, feedbackInterval) {
		for _, feedback := range u.arrivals.BuildFeedbackPacket() {
			u.peer.sendRTCP(feedback)
		}
	}
}

// reception reports on the streams that have had packets since the last time (RFC 3550 section 6.4.1).
func (u *uplink) reception(now time.Duration) (reports []rtcp.ReceptionReport) {
	for ssrc, s := range u.streams {
		if s.received == 0 {
			continue
		}
		expected := s.highest - s.reported
		lost := max(expected-s.received, 0)
		s.reported, s.received, s.lost = s.highest, 0, min(s.lost+lost, 1<<23-1)
		report := rtcp.ReceptionReport{SSRC: ssrc, FractionLost: uint8(256 * lost / max(expected, 1)), TotalLost: uint32(s.lost),
			LastSequenceNumber: uint32(s.highest), LastSenderReport: s.senderReport}
		if s.senderReport != 0 {
			report.Delay = uint32((now - s.senderReportAt).Seconds() * (1 << 16))
		}
		reports = append(reports, report)
	}
	return reports
}

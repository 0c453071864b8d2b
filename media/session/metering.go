package session

import (
	"cmp"
	"time"

	"github.com/pion/rtcp"

	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/quality"
)

const (
	// meterInterval is the period over which inbound audio is rated.
	meterInterval = 5 * time.Second
	// fewPackets are too few to rate: the interval is extended.
	fewPackets = 25
	// peerBuffer is the peer's assumed jitter buffer delay until it reports one: two packets.
	peerBuffer = 40 * time.Millisecond
)

// Quality rates both directions, as far as this end can measure.
type Quality struct {
	Inbound  quality.Figures // from the peer
	Outbound quality.Figures // to the peer, by its reports; zero if it sends none
	Peer     PeerMetrics
}

// metering rates inbound audio by local counters, and outbound audio by the peer's reports.
type metering struct {
	codec    quality.Codec
	begin    quality.Counts // at the start of the interval
	inbound  quality.Meter
	outbound quality.Meter

	reported   bool         // the peer has reported on our stream
	reportedTo uint16       // up to this sequence number
	peer       *PeerMetrics // nil until reported
}

// reportedMetrics returns the peer's metrics. Most peers send none.
func (m *metering) reportedMetrics() PeerMetrics {
	if m.peer == nil {
		return PeerMetrics{}
	}
	return *m.peer
}

// meter rates the inbound audio since the last rating, if one is due.
func (s *Session) meter(now time.Duration) {
	m := &s.metering
	if s.decode.rate == 0 || now < s.rating {
		return
	}
	s.rating = now + meterInterval
	losses := s.decode.buffer.Losses()
	part := losses.Counts().Since(m.begin)
	if part.Total() < fewPackets {
		return
	}
	m.begin = losses.Counts()
	m.inbound.Add(s.arrived(part, s.decode.buffer.Stats()))
}

// arrived returns a sample of the inbound direction. Its delay covers the network, packetization and the jitter buffer.
func (s *Session) arrived(part quality.Counts, st playout.Stats) quality.Sample {
	return quality.Sample{
		Path: quality.Path{Codec: s.metering.codec, Loss: part.Share(), BurstRatio: part.BurstRatio(),
			Delay: s.stats.RoundTrip/2 + st.Packet + s.metering.codec.LookAhead + st.Delay},
		Jitter: st.Jitter, Length: time.Duration(part.Total()) * st.Packet,
	}
}

// rateOutbound rates our stream by a block of the peer's report. Packets discarded as late appear only in extended reports, for the whole
// call.
func (s *Session) rateOutbound(r rtcp.ReceptionReport) {
	m := &s.metering
	to := uint16(r.LastSequenceNumber)
	packets := int64(int16(to - m.reportedTo))
	if !m.reported {
		packets = int64(s.reports.packets)
	}
	m.reported, m.reportedTo = true, to
	if packets <= 0 || packets > int64(s.reports.packets) {
		return // a duplicate or older report, or one on unsent packets
	}
	peer := m.reportedMetrics()
	peer.Buffer = cmp.Or(peer.Buffer, peerBuffer)
	m.outbound.Add(quality.Sample{
		Path: quality.Path{Codec: m.codec, Loss: min(1, float64(r.FractionLost)/256+peer.Discarded),
			Delay: s.stats.RoundTrip/2 + FrameTime + s.agreed.PacketTime + m.codec.LookAhead + peer.Buffer},
		Jitter: s.stats.PeerJitter, Length: time.Duration(packets) * s.agreed.PacketTime,
	})
}

// quality returns the figures for Stats. A call shorter than an interval is rated by its packets so far.
func (s *Session) quality(st playout.Stats) Quality {
	m := &s.metering
	inbound := m.inbound
	if s.decode.buffer != nil && inbound.Figures().Rated == 0 {
		losses := s.decode.buffer.Losses()
		inbound.Add(s.arrived(losses.Counts(), st))
	}
	return Quality{Inbound: inbound.Figures(), Outbound: m.outbound.Figures(), Peer: m.reportedMetrics()}
}

package sfu

import (
	"time"

	"github.com/pion/rtcp"
)

const (
	reportInterval = time.Second
	// maxFeedback bounds the work for one RTCP packet, which could name 65,535 packets in a few octets.
	maxFeedback = 1024
)

// ReceiveRTCP takes a decrypted compound packet.
func (p *Peer) ReceiveRTCP(compound []byte) {
	r := p.lock()
	defer r.mu.Unlock()
	if p.member == nil || !p.up.allows(r.now) {
		return
	}
	for packet := range splitRTCP(compound) {
		if isTransportFeedback(packet) {
			readTransportFeedback(packet, p.down.estimator.Feedback)
		} else if parsed, err := rtcp.Unmarshal(packet); err == nil {
			p.takeRTCP(r, parsed[0])
		}
	}
}

func (p *Peer) takeRTCP(r *Room, packet rtcp.Packet) {
	switch packet := packet.(type) {
	case *rtcp.SenderReport:
		if s := p.up.streams[packet.SSRC]; s != nil {
			s.senderReport, s.senderReportAt = uint32(packet.NTPTime>>16), r.now
		}
		p.down.takeReports(packet.Reports)
	case *rtcp.ReceiverReport:
		p.down.takeReports(packet.Reports)
	case *rtcp.ReceiverEstimatedMaximumBitrate:
		p.down.remb = int(min(packet.Bitrate, maxBitrate))
	case *rtcp.PictureLossIndication, *rtcp.FullIntraRequest:
		for _, ssrc := range packet.DestinationSSRC() {
			p.down.refresh(p.down.slotOf(ssrc))
		}
	case *rtcp.TransportLayerNack:
		if s := p.down.slotOf(packet.MediaSSRC); s != nil {
			for _, pair := range packet.Nacks[:min(len(packet.Nacks), maxFeedback/16)] {
				for _, sequence := range pair.PacketList() {
					p.down.retransmit(r, s, sequence)
				}
			}
		}
	}
}

// Refresh requests key frames for an endpoint that has asked for them outside RTCP.
func (p *Peer) Refresh() {
	defer p.lock().mu.Unlock()
	for _, s := range p.down.slots {
		p.down.refresh(s)
	}
}

func (d *downlink) refresh(s *slot) {
	if s != nil && s.current != nil {
		s.needsKeyFrame = true
		d.peer.stats.KeyFrameRequests++
	}
}

// slotOf returns nil for an unknown SSRC. Phones that have one stream may leave it out.
func (d *downlink) slotOf(ssrc uint32) *slot {
	for _, s := range d.slots {
		if s.SSRC == ssrc || len(d.slots) == 1 {
			return s
		}
	}
	return nil
}

func (d *downlink) takeReports(reports []rtcp.ReceptionReport) {
	if d.numbered {
		return
	}
	var loss uint8
	for _, report := range reports {
		if s := d.slotOf(report.SSRC); s != nil && s.current != nil {
			loss = max(loss, report.FractionLost)
		}
	}
	d.estimator.Report(float64(loss)/256, d.desired)
}

// report sends a sender report for each slot in use, and the reception of the endpoint's streams. The sender reports date each
// picture by the mixing of its voice, so a phone plays both in step.
func (p *Peer) report(r *Room) {
	var packets []rtcp.Packet
	now := ntp(r.router.config.Clock.Now())
	for _, s := range p.down.slots {
		if s.current != nil {
			packets = append(packets, &rtcp.SenderReport{SSRC: s.SSRC, NTPTime: now, PacketCount: s.packets, OctetCount: s.octets,
				RTPTime: s.splicer.Timestamp(r.now - s.current.track.voiceDelay())})
		}
	}
	if reception := p.up.reception(r.now); len(reception) > 0 {
		packets = append(packets, &rtcp.ReceiverReport{SSRC: p.up.ssrc, Reports: reception})
	}
	if len(packets) > 0 {
		p.sendRTCP(append(packets, rtcp.NewCNAMESourceDescription(p.up.ssrc, p.config.CNAME))...)
	}
}

// sendFeedback sends a minimal compound packet (RFC 4585 section 3.1).
func (p *Peer) sendFeedback(packet rtcp.Packet) {
	p.sendRTCP(&rtcp.ReceiverReport{SSRC: p.up.ssrc}, rtcp.NewCNAMESourceDescription(p.up.ssrc, p.config.CNAME), packet)
}

func (p *Peer) sendRTCP(packets ...rtcp.Packet) {
	b, err := rtcp.Marshal(packets)
	if err != nil {
		p.room.Load().router.config.Logger.Debug("cannot encode RTCP for video", "error", err)
		return
	}
	p.config.Transport.WriteRTCP(b)
}

// ntp is a time as RFC 3550 section 4 has it.
func ntp(t time.Time) uint64 {
	const secondsBeforeUnix = 2_208_988_800
	return uint64(t.Unix()+secondsBeforeUnix)<<32 | uint64(t.Nanosecond())<<32/uint64(time.Second)
}

package session

import (
	"cmp"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/pion/rtcp"
)

// reportInterval is RFC 3550's minimum for a session of two (section 6.2), where no other is
// set by [Session.ReportEvery].
const reportInterval = 5 * time.Second

// ntpEpoch is how many seconds NTP's era began before Unix's.
const ntpEpoch = 2_208_988_800

// reports is the state of RTCP: what we sent, and the peer's last reports.
type reports struct {
	every   time.Duration // between our reports; 0: reportInterval
	expect  time.Duration // between polls for the peer's; 0: controlTime
	next    time.Duration // when ours is due; 0 before start
	look    time.Duration // when the peer's are looked for next
	packets uint32        // sent so far
	octets  uint32
	peerSR  uint32        // middle 32 bits of the NTP time of the peer's last sender report
	peerAt  time.Duration // when it came
	arrived arrivals      // of what we sent
	heard   time.Duration // arrival of the peer's last report

	extended bool          // the peer has sent extended reports
	receiver uint32        // SSRC of the last receiver reference time (RFC 3611 section 4.4)
	peerRR   uint32        // as peerSR, of that time
	peerRRAt time.Duration // when it came
}

// start lets the first report leave after half the interval (section 6.2).
func (r *reports) start(now time.Duration) {
	if r.next == 0 {
		r.next = now + jittered(r.interval()/2)
	}
}

func (r *reports) interval() time.Duration { return cmp.Or(r.every, reportInterval) }

// jittered spreads reports over 0.5 to 1.5 of the interval (section 6.3.1), so
// that those of many calls do not fall together.
func jittered(d time.Duration) time.Duration {
	return d/2 + rand.N(d)
}

// report sends a compound SR or RR with SDES when it is due, and XR if the peer accepts that. It builds them in buffer.
func (s *Session) report(now time.Duration, buffer []byte) {
	if s.decode.rate == 0 || now < s.reports.next {
		return
	}
	s.reports.next = now + jittered(s.reports.interval())
	b := appendDescription(s.appendOwnReport(buffer[:0], now), s.encode.header.SSRC)
	if s.sendsXR() {
		extended, err := s.extendedReport(now).Marshal()
		if err != nil {
			s.stats.SendErrors++
			return
		}
		b = append(b, extended...)
	}
	s.sendCompound(b)
}

// appendOwnReport appends a sender report if we sent anything, else a receiver report.
func (s *Session) appendOwnReport(b []byte, now time.Duration) []byte {
	s.settle()
	var sent *senderInfo
	if s.reports.packets > 0 {
		sent = &senderInfo{ntp(time.Now()), s.encode.header.Timestamp, s.reports.packets, s.reports.octets}
	}
	if !s.decode.known {
		return appendReport(b, s.encode.header.SSRC, sent, nil)
	}
	block := s.reception(now)
	return appendReport(b, s.encode.header.SSRC, sent, &block)
}

// reception describes what we got of the peer's stream (section 6.4.1).
func (s *Session) reception(now time.Duration) rtcp.ReceptionReport {
	r := s.decode.buffer.Report()
	block := rtcp.ReceptionReport{
		SSRC: s.decode.ssrc, FractionLost: r.FractionLost, TotalLost: r.TotalLost,
		LastSequenceNumber: r.HighestSequence, Jitter: r.Jitter, LastSenderReport: s.reports.peerSR,
	}
	if s.reports.peerSR != 0 {
		block.Delay = shortTime(now - s.reports.peerAt)
	}
	return block
}

func (s *Session) sendBye() {
	if s.decode.rate == 0 || s.reports.packets == 0 {
		return
	}
	ssrc := s.encode.header.SSRC
	s.sendCompound(appendBye(appendDescription(appendReport(nil, ssrc, nil, nil), ssrc), ssrc))
}

// sendCompound sends to each current RTP destination.
func (s *Session) sendCompound(b []byte) {
	if !s.reportable() {
		return
	}
	if s.encrypted() {
		var ok bool
		if b, ok = s.encryption.SealReport(b); !ok {
			s.stats.SendErrors++
			return
		}
	}
	for _, rtp := range [...]netip.AddrPort{s.source.to, s.source.also} {
		to, send := s.rtcpBeside(rtp), s.place.SendRTCP
		if s.agreed.Mux {
			to, send = rtp, s.place.Send
		}
		if to.IsValid() && !to.Addr().IsUnspecified() && !s.clashes && send(b, to) != nil {
			s.stats.SendErrors++
		}
	}
}

// rtcpBeside returns the RTCP address for a peer's RTP address.
func (s *Session) rtcpBeside(rtp netip.AddrPort) netip.AddrPort {
	if rtp == s.agreed.Remote {
		return s.agreed.RemoteRTCP
	}
	// Learned from its packets: the next port is the likely one (RFC 3550 section 11).
	return netip.AddrPortFrom(rtp.Addr(), rtp.Port()+1)
}

// takeRTCP reads the peer's reports, only from the host that sends its RTP. arrival is their wall-clock time, and now the same on the
// engine's clock.
func (s *Session) takeRTCP(b []byte, from netip.AddrPort, now time.Duration, arrival time.Time) {
	if s.encrypted() {
		var ok bool
		if b, ok = s.encryption.OpenReport(b); !ok {
			s.stats.Strays++
			return
		}
	}
	packets, err := rtcp.Unmarshal(b)
	if err != nil {
		s.stats.Malformed++
		return
	}
	if s.decode.rate == 0 || !s.source.reported(from.Addr()) {
		s.stats.Strays++
		return
	}
	s.reports.heard = now
	for _, p := range packets {
		switch p := p.(type) {
		case *rtcp.SenderReport:
			s.reports.peerSR = uint32(p.NTPTime >> 16)
			s.reports.peerAt = now
			s.takeReception(p.Reports, arrival)
		case *rtcp.ReceiverReport:
			s.takeReception(p.Reports, arrival)
		case *rtcp.ExtendedReport:
			s.takeExtended(p, now, arrival)
		}
	}
}

// takeReception reads the peer's reception report on our stream.
func (s *Session) takeReception(list []rtcp.ReceptionReport, arrival time.Time) {
	s.settle()
	ours := slices.IndexFunc(list, func(r rtcp.ReceptionReport) bool { return r.SSRC == s.encode.header.SSRC })
	if ours < 0 {
		if s.reports.expect > 0 {
			s.reports.arrived.nothing(s.reports.packets)
		}
		return
	}
	r := list[ours]
	s.reports.arrived.upTo(r.LastSequenceNumber, s.reports.packets)
	s.stats.PeerLoss = float64(r.FractionLost) / 256
	s.encode.pack.protect(s.stats.PeerLoss)
	if clock := s.agreed.Format.ClockRate; clock > 0 {
		s.stats.PeerJitter = time.Duration(r.Jitter) * time.Second / time.Duration(clock)
	}
	if r.LastSenderReport != 0 {
		s.tripped(r.LastSenderReport, r.Delay, arrival)
	}
	s.rateOutbound(r)
}

// tripped computes the round-trip time (section 6.4.1: A - LSR - DLSR, in units of 1/65536 s).
func (s *Session) tripped(sent, held uint32, arrival time.Time) {
	trip := uint32(ntp(arrival)>>16) - sent - held
	if rtt := time.Duration(trip) * time.Second / 65536; rtt < 10*time.Second {
		s.stats.RoundTrip = rtt
	}
}

// ntp is a time as RFC 3550 section 4 has it: seconds since 1900 in the upper
// half, the fraction in the lower.
func ntp(t time.Time) uint64 {
	seconds := uint64(t.Unix() + ntpEpoch)
	fraction := uint64(t.Nanosecond()) << 32 / uint64(time.Second)
	return seconds<<32 | fraction
}

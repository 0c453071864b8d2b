package phone

import (
	"net/netip"
	"time"
)

// moveTime is how long a phone must have been silent before its stream is believed to come from another port.
const moveTime = 500 * time.Millisecond

// Origin is where the rest of a call comes from.
type Origin struct {
	Signaling netip.Addr
	Audio     netip.Addr // the zero value until audio has arrived
	NAT       bool       // the audio does not come from the address and port in the SDP
}

// latch decides whose packets a socket accepts, and where it sends.
type latch struct {
	signalled netip.AddrPort
	source    netip.AddrPort // the zero value until something has arrived
	ssrc      uint32
	mediaAt   time.Time // the zero value while only keep-alives or DTLS have arrived
}

// signal takes the address of an SDP.
func (l *latch) signal(at netip.AddrPort) {
	if at != l.signalled {
		*l = latch{signalled: at}
	}
}

// plausible reports whether a packet may be the phone's. It is a condition of acceptMedia and acceptOther.
func (l *latch) plausible(from netip.AddrPort, o Origin) bool {
	return from == l.signalled || from == l.source || l.signalled.IsValid() && o.NAT && from.Addr() == o.Audio
}

// acceptMedia is for RTP and RTCP, after any authentication. Another phone behind the same NAT has another SSRC, so it cannot take
// the place of one whose camera is off.
func (l *latch) acceptMedia(from netip.AddrPort, ssrc uint32, now time.Time) bool {
	moved := ssrc == l.ssrc && now.Sub(l.mediaAt) >= moveTime
	if from != l.source && from != l.signalled && !l.mediaAt.IsZero() && !moved {
		return false
	}
	l.source, l.ssrc, l.mediaAt = from, ssrc, now
	return true
}

// acceptOther is for DTLS, and for the keep-alives by which a phone without a camera opens its NAT.
func (l *latch) acceptOther(from netip.AddrPort) bool {
	if !l.source.IsValid() || from == l.signalled {
		l.source = from
	}
	return from == l.source
}

// target returns where to send. An SDP alone is not enough, or a caller could have any host flooded.
func (l *latch) target(o Origin) (_ netip.AddrPort, known bool) {
	if l.source.IsValid() {
		return l.source, true
	}
	host := l.signalled.Addr()
	return l.signalled, host.IsValid() && (host == o.Audio || host == o.Signaling)
}

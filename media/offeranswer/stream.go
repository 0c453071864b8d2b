package offeranswer

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// defaultPacketTime applies if the SDP names none.
const defaultPacketTime = 20 * time.Millisecond

// extendedReports is the attribute that requests RTCP XR, and voipMetrics the only block that we request.
const extendedReports, voipMetrics = "rtcp-xr", "voip-metrics"

// stream is a parsed media section.
type stream struct {
	remote, remoteRTCP netip.AddrPort
	direction          Direction // from the peer's point of view
	heldByAddress      bool      // c=0.0.0.0, hold as in RFC 2543
	packetTime         time.Duration
	maxPacketTime      time.Duration
	metrics            bool // wanted in extended reports
	mux                bool
	ssrc               uint32
	profile            Profile
	keys               Keys
	payloads           []payload // in the peer's order
}

// usable reports whether the section is enabled audio over RTP or SRTP.
func (s *section) usable() bool { return s.carries("audio") }

// carries is usable for any kind of media.
func (s *section) carries(media string) bool {
	if !strings.EqualFold(s.word(0), media) || s.word(1) == "0" {
		return false
	}
	switch strings.ToUpper(s.word(2)) {
	case "RTP/AVP", "RTP/AVPF", "RTP": // the last is meant as the first
		return true
	}
	return s.secure()
}

// stream reads an m= line that is usable.
func (d *description) stream(m *section, l Local) (s stream, err error) {
	if s.profile, s.keys, err = d.security(m, l); err != nil {
		return s, err
	}
	addr, known, err := d.address(m)
	if err != nil {
		return s, err
	}
	if s.profile.ICE { // ICE checks will give the address
		addr, known = netip.IPv4Unspecified(), false
	}
	first, _, _ := strings.Cut(m.word(1), "/") // PORT/COUNT has further pairs of ports above
	port, err := strconv.ParseUint(first, 10, 16)
	if err != nil || port == 0 {
		return s, fmt.Errorf("%w: audio port %.20q; it is a number up to 65535", ErrMalformed, m.word(1))
	}
	s.heldByAddress = known && addr.IsUnspecified()
	s.remote = netip.AddrPortFrom(addr, uint16(port))
	s.remoteRTCP = d.rtcpAddress(m, s.remote)
	s.direction = d.direction(m)
	s.packetTime = d.milliseconds(m, "ptime")
	s.maxPacketTime = d.milliseconds(m, "maxptime")
	wanted, _ := d.attribute(m, extendedReports) // other requested blocks are not sent
	s.metrics = slices.Contains(strings.Fields(wanted), voipMetrics)
	_, s.mux = d.attribute(m, "rtcp-mux")
	s.ssrc = m.ssrc()
	s.payloads, err = d.payloads(m)
	return s, err
}

// address finds the effective c= line (RFC 8866 section 5.7). A host name counts as unknown, because a lookup could delay the call; audio
// then goes to the source of the peer's.
func (d *description) address(m *section) (addr netip.Addr, known bool, err error) {
	c := m.connection
	if c == nil {
		c = d.session.connection
	}
	if len(c) < 3 {
		return addr, false, fmt.Errorf("%w: no c= line with an address, such as c=IN IP4 192.0.2.1", ErrMalformed)
	}
	text, _, _ := strings.Cut(c[2], "/") // what follows is about multicast
	if isHostName(text) {
		return netip.IPv4Unspecified(), false, nil
	}
	if addr, err = netip.ParseAddr(strings.Trim(text, "[]")); err != nil {
		return addr, false, fmt.Errorf("%w: c= has %.40q, which is neither an IP address nor the name of a host", ErrMalformed, text)
	}
	if addr.IsMulticast() {
		return addr, false, fmt.Errorf("%w: c= address %s is multicast", ErrNoCommonMedia, addr)
	}
	return addr.Unmap().WithZone(""), true, nil
}

// isHostName distinguishes names from addresses, even invalid ones: a name's last label has a letter (RFC 1123 section 2.1).
func isHostName(s string) bool {
	last := s[strings.LastIndexByte(strings.TrimSuffix(s, "."), '.')+1:]
	return !strings.Contains(s, ":") && strings.ContainsFunc(last, unicode.IsLetter)
}

// rtcpAddress reads a=rtcp (RFC 3605), or else takes the next port (RFC 3550 section 11). Another host there is ignored, so that a peer
// cannot direct our reports at third parties.
func (d *description) rtcpAddress(m *section, rtp netip.AddrPort) netip.AddrPort {
	port := rtp.Port() + 1
	v, _ := d.attribute(m, "rtcp")
	first, _, _ := strings.Cut(v, " ")
	if p, err := strconv.ParseUint(first, 10, 16); err == nil && p > 0 {
		port = uint16(p)
	}
	return netip.AddrPortFrom(rtp.Addr(), port)
}

func (d *description) direction(m *section) Direction {
	for _, s := range []*section{m, &d.session} {
		for _, a := range s.attributes {
			for dir := SendRecv; dir <= Inactive; dir++ {
				if a.key == dir.String() {
					return dir
				}
			}
		}
	}
	return SendRecv
}

// ssrc is the source that the a=ssrc lines describe; 0 if there is none, or more than one.
func (s *section) ssrc() (ssrc uint32) {
	for _, a := range s.attributes {
		if a.key != "ssrc" {
			continue
		}
		first, _, _ := strings.Cut(a.value, " ")
		n, err := strconv.ParseUint(first, 10, 32)
		if err != nil || ssrc != 0 && uint32(n) != ssrc {
			return 0
		}
		ssrc = uint32(n)
	}
	return ssrc
}

// milliseconds reads a time attribute; zero if absent or not sane.
func (d *description) milliseconds(m *section, name string) time.Duration {
	v, _ := d.attribute(m, name)
	ms, err := strconv.ParseFloat(v, 64) // some peers write "20.0"
	if err != nil || ms < 1 || ms > 1000 {
		return 0
	}
	return time.Duration(ms) * time.Millisecond
}

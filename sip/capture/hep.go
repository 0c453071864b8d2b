package capture

import (
	"encoding/binary"
	"net/netip"
	"time"
)

// Chunks of HEPv3 ("HEP3 Network Protocol Specification", sipcapture.org), all of the
// generic vendor, 0. Numbers are in network order.
const (
	chunkFamily      = 0x0001 // 8 bits: AF_INET or AF_INET6
	chunkProtocol    = 0x0002 // 8 bits: of IP
	chunkSource4     = 0x0003
	chunkTarget4     = 0x0004
	chunkSource6     = 0x0005
	chunkTarget6     = 0x0006
	chunkSourcePort  = 0x0007 // 16 bits
	chunkTargetPort  = 0x0008 // 16 bits
	chunkSeconds     = 0x0009 // 32 bits, since 1970
	chunkMicros      = 0x000a // 32 bits, of the second
	chunkPayloadType = 0x000b // 8 bits
	chunkAgent       = 0x000c // 32 bits
	chunkKey         = 0x000e
	chunkPayload     = 0x000f
	chunkCorrelation = 0x0011
	chunkNode        = 0x0013
)

const (
	familyIPv4, familyIPv6 = 2, 10
	protocolTCP            = 6
	protocolUDP            = 17
	payloadSIP             = 1
)

// maxPayload keeps a packet within one UDP datagram. Of a longer message the rest is cut off.
const maxPayload = 65000

// maxCorrelation fits beside the longest payload. A caller chooses its Call-ID, and must not make packets too long to send.
const maxCorrelation = 256

// packet is one SIP message for the capture server.
type packet struct {
	at       time.Time
	tcp      bool
	from, to netip.AddrPort
	raw      []byte
	// correlation joins the legs of a call. Without it, heplify-server takes the message's own Call-ID, which is right for a first leg.
	correlation string
}

// encode makes a HEPv3 packet.
func (s *Sender) encode(p packet) []byte {
	raw := p.raw[:min(len(p.raw), maxPayload)]
	b := make([]byte, 6, 160+len(s.config.Key)+len(s.config.Node)+len(p.correlation)+len(raw))
	copy(b, "HEP3")
	family, source, target := byte(familyIPv4), uint16(chunkSource4), uint16(chunkTarget4)
	if p.from.Addr().Is6() {
		family, source, target = familyIPv6, chunkSource6, chunkTarget6
	}
	protocol := byte(protocolUDP)
	if p.tcp {
		protocol = protocolTCP
	}
	b = chunk(b, chunkFamily, []byte{family})
	b = chunk(b, chunkProtocol, []byte{protocol})
	b = chunk(b, source, p.from.Addr().AsSlice())
	b = chunk(b, target, p.to.Addr().AsSlice())
	b = chunk(b, chunkSourcePort, binary.BigEndian.AppendUint16(nil, p.from.Port()))
	b = chunk(b, chunkTargetPort, binary.BigEndian.AppendUint16(nil, p.to.Port()))
	b = chunk(b, chunkSeconds, binary.BigEndian.AppendUint32(nil, uint32(p.at.Unix())))
	b = chunk(b, chunkMicros, binary.BigEndian.AppendUint32(nil, uint32(p.at.Nanosecond()/1000)))
	b = chunk(b, chunkPayloadType, []byte{payloadSIP})
	b = chunk(b, chunkAgent, binary.BigEndian.AppendUint32(nil, s.config.Agent))
	if s.config.Key != "" {
		b = chunk(b, chunkKey, []byte(s.config.Key))
	}
	b = chunk(b, chunkNode, []byte(s.config.Node))
	if p.correlation != "" && len(p.correlation) <= maxCorrelation {
		b = chunk(b, chunkCorrelation, []byte(p.correlation))
	}
	b = chunk(b, chunkPayload, raw)
	binary.BigEndian.PutUint16(b[4:], uint16(len(b)))
	return b
}

// chunk appends one; its length counts the header of 6 bytes.
func chunk(b []byte, kind uint16, value []byte) []byte {
	b = append(b, 0, 0)
	b = binary.BigEndian.AppendUint16(b, kind)
	b = binary.BigEndian.AppendUint16(b, uint16(6+len(value)))
	return append(b, value...)
}

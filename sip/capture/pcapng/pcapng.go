package pcapng

import (
	"encoding/binary"
	"math"
	"net/netip"
	"slices"
	"time"
)

const (
	blockSection, blockInterface, blockPacket = 0x0a0d0d0a, 1, 6

	byteOrderMagic = 0x1a2b3c4d
	optionComment  = 1
	linkRawIP      = 101
	snapLength     = 1 << 18

	ipv4Header, udpHeader = 20, 8
	protocolUDP, hopLimit = 17, 64

	// MaxPayload is the most that a datagram holds. The rest is cut off.
	MaxPayload = math.MaxUint16 - ipv4Header - udpHeader
)

// The file has network byte order, like its packets.
func u16(n int) []byte   { return binary.BigEndian.AppendUint16(nil, uint16(n)) }
func u32(n int) []byte   { return binary.BigEndian.AppendUint32(nil, uint32(n)) }
func u64(n int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }

// Header returns the beginning of a file.
func Header(comment string) []byte {
	const major, minor, unknownLength, reserved = 1, 0, -1, 0
	return slices.Concat(
		block(blockSection, u32(byteOrderMagic), u16(major), u16(minor), u64(unknownLength), options(comment)),
		block(blockInterface, u16(linkRawIP), u16(reserved), u32(snapLength)))
}

// Datagram returns a packet to append to a file.
func Datagram(at time.Time, from, to netip.AddrPort, payload []byte, comment string) []byte {
	const firstInterface = 0
	p := ipPacket(from, to, payload[:min(len(payload), MaxPayload)])
	return block(blockPacket, u32(firstInterface), u64(at.UnixMicro()), u32(len(p)), u32(len(p)), padded(p), options(comment))
}

func block(kind int, fields ...[]byte) []byte {
	body := slices.Concat(fields...)
	length := u32(len(body) + 12)
	return slices.Concat(u32(kind), length, body, length)
}

func options(comment string) []byte {
	const endOfOptions = 0
	comment = comment[:min(len(comment), math.MaxUint16)]
	return slices.Concat(u16(optionComment), u16(len(comment)), padded([]byte(comment)), u32(endOfOptions))
}

func padded(b []byte) []byte { return append(b, make([]byte, -len(b)&3)...) }

// ipPacket uses IPv6 unless both addresses are IPv4. They can differ for a browser behind a proxy.
func ipPacket(from, to netip.AddrPort, payload []byte) []byte {
	source, target := from.Addr().As16(), to.Addr().As16()
	if from.Addr().Unmap().Is4() && to.Addr().Unmap().Is4() {
		addresses := slices.Concat(source[12:], target[12:])
		udp := udpPacket(addresses, from.Port(), to.Port(), payload)
		header := slices.Concat([]byte{0x45, 0}, u16(ipv4Header+len(udp)), u32(0), []byte{hopLimit, protocolUDP}, u16(0), addresses)
		copy(header[10:], checksum(header))
		return append(header, udp...)
	}
	addresses := slices.Concat(source[:], target[:])
	udp := udpPacket(addresses, from.Port(), to.Port(), payload)
	return slices.Concat(u32(6<<28), u16(len(udp)), []byte{protocolUDP, hopLimit}, addresses, udp)
}

func udpPacket(addresses []byte, from, to uint16, payload []byte) []byte {
	length := u16(udpHeader + len(payload))
	udp := slices.Concat(u16(int(from)), u16(int(to)), length, u16(0), payload)
	copy(udp[6:], checksum(slices.Concat(addresses, u16(protocolUDP), length, udp)))
	return udp
}

// checksum is that of RFC 1071. It is never 0, which in UDP means that there is none.
func checksum(data []byte) []byte {
	var sum uint64
	for i, b := range data {
		sum += uint64(b) << (8 * (1 - i%2))
	}
	return u16(int(0xffff - sum%0xffff))
}

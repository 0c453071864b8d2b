package sfu

import (
	"encoding/binary"
	"iter"
	"time"

	"github.com/pion/rtcp"
)

// Transport-wide feedback is read here, and not by pion, which allocates for each packet that is reported. The format is that of
// draft-holmer-rmcat-transport-wide-cc-extensions-01, section 3.1.

// splitRTCP yields the packets of a compound packet, so that one of an unknown kind does not hide the others.
func splitRTCP(b []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for len(b) >= 4 {
			length := 4 + 4*int(binary.BigEndian.Uint16(b[2:]))
			if length > len(b) || !yield(b[:length]) {
				return
			}
			b = b[length:]
		}
	}
}

func isTransportFeedback(packet []byte) bool {
	return rtcp.PacketType(packet[1]) == rtcp.TypeTransportSpecificFeedback && packet[0]&0x1f == rtcp.FormatTCC
}

// readTransportFeedback reports each packet, as far as the feedback is well-formed.
func readTransportFeedback(b []byte, report func(sequence uint16, received bool, arrival time.Duration)) {
	const headerLength, referenceUnit, deltaUnit = 20, 64 * time.Millisecond, 250 * time.Microsecond
	if len(b) < headerLength {
		return
	}
	sequence, count := binary.BigEndian.Uint16(b[12:]), int(binary.BigEndian.Uint16(b[14:]))
	arrival := time.Duration(binary.BigEndian.Uint32(b[16:])>>8) * referenceUnit
	if count > maxFeedback {
		return
	}
	var room [maxFeedback]byte
	deltaSizes, rest := room[:0:count], b[headerLength:]
	for ; len(deltaSizes) < count && len(rest) >= 2; rest = rest[2:] {
		deltaSizes = appendChunk(deltaSizes, binary.BigEndian.Uint16(rest))
	}
	for i, size := range deltaSizes {
		switch {
		case size > 2 || int(size) > len(rest):
			return
		case size == 1:
			arrival += time.Duration(rest[0]) * deltaUnit
		case size == 2:
			arrival += time.Duration(int16(binary.BigEndian.Uint16(rest))) * deltaUnit
		}
		rest = rest[size:]
		report(sequence+uint16(i), size > 0, arrival)
	}
}

// appendChunk appends the status symbols of a chunk, up to the capacity. Each is the size of its packet's delta, 0 for a lost one.
func appendChunk(symbols []byte, chunk uint16) []byte {
	if isRun := chunk>>15 == 0; isRun {
		for range min(int(chunk&0x1fff), cap(symbols)-len(symbols)) {
			symbols = append(symbols, byte(chunk>>13))
		}
		return symbols
	}
	bits := 1 + int(chunk>>14&1)
	for shift := 14 - bits; shift >= 0 && len(symbols) < cap(symbols); shift -= bits {
		symbols = append(symbols, byte(chunk>>shift)&(1<<bits-1))
	}
	return symbols
}

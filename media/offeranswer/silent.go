package offeranswer

import (
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
)

// Silent describes a call that has no audio, as offer and as answer. Its port is that of the discard protocol.
func Silent(l Local) ([]byte, error) {
	l.Addr = netip.AddrPortFrom(netip.IPv4Unspecified(), 9)
	return OfferSame(Media{Format: codec.PCMU().Format, PacketTime: 20 * time.Millisecond}, l, Inactive)
}

// Unanswered stands in for the agreement while our offer has no answer: its first codec, with no audio either way.
func Unanswered(formats []codec.Format, l Local) Media {
	formats, events := l.Numbers.number(formats)
	return Media{
		Format: formats[0], DTMF: events, PacketTime: packetTime(stream{}, formats[0].Frame()), Direction: Inactive, PeerOnHold: true,
		Remote: netip.AddrPortFrom(netip.IPv4Unspecified(), 9),
	}
}

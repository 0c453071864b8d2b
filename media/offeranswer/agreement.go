package offeranswer

import (
	"errors"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
)

var (
	// ErrMalformed: the description cannot be read, or misses what RFC 8866
	// requires. SIP's answer is 400.
	ErrMalformed = errors.New("malformed session description")
	// ErrNoCommonMedia: nothing in the offer that we can do. SIP's answer is 488.
	ErrNoCommonMedia = errors.New("no common audio codec or transport")
)

// Direction is which way media flows, as seen from us.
type Direction uint8

const (
	SendRecv Direction = iota
	SendOnly
	RecvOnly
	Inactive
)

// Sends says whether we may send.
func (d Direction) Sends() bool { return d == SendRecv || d == SendOnly }

// Receives says whether the peer may send to us.
func (d Direction) Receives() bool { return d == SendRecv || d == RecvOnly }

// String gives the SDP attribute.
func (d Direction) String() string {
	return [...]string{"sendrecv", "sendonly", "recvonly", "inactive"}[d]
}

// Mirror is the direction as the other end sees it.
func (d Direction) Mirror() Direction {
	switch d {
	case SendOnly:
		return RecvOnly
	case RecvOnly:
		return SendOnly
	default:
		return d
	}
}

// StaticNoise is the payload type of comfort noise at 8000 Hz (RFC 3389 section 4).
const StaticNoise = 13

// Local is our end of a stream.
type Local struct {
	Addr      netip.AddrPort // where we receive RTP
	RTCP      uint16         // the port of RTCP, on the same host (RFC 3605); 0: the one above Addr
	SSRC      uint32         // of what we send (RFC 5576); 0: it is not told
	SessionID uint64         // constant for the life of a dialog
	Version   uint64         // grows by one whenever our description changes
	Refused   Refused        // what the dialog has beside our stream; an answer takes it from the offer
	Numbers   Numbers        // that the dialog has had, for an offer
	Profile   Profile        // likewise
	Secrets   Secrets        // nil: no stream is encrypted
	// Opportunistic has keys taken that come with RTP/AVP (RFC 8643). That is of use only where nobody can read the signalling.
	Opportunistic bool
	// Sent is the description that we have sent last. ReadAnswer takes our payload types from it; nil: they are the answer's.
	Sent []byte

	offered bool // what is read is the answer to our offer
	terse   bool // static payload types get no a=rtpmap
}

// Media is what both ends have agreed on. It does not change; a re-INVITE makes
// a new one.
type Media struct {
	// What each packet needs comes before Remote, for the processor's cache.
	Format codec.Format // the codec, with the payload type that we send in Format.PayloadType
	DTMF   uint8        // payload type of telephone events; 0: none agreed
	// Inbound is nil if the peer sends the same payload types as we do, and no other codec; see Arrived.
	Inbound *Inbound
	// DTMFClock is the Hz of those events, if it is not Format.ClockRate; else 0.
	DTMFClock int
	// ComfortNoise is the payload type of what a peer sends in pauses (RFC 3389); 0: none
	// agreed, though the static type is taken all the same.
	ComfortNoise uint8
	Direction    Direction
	PeerOnHold   bool // the peer does not want to hear us
	// Remote is where the peer receives RTP. An unspecified address with PeerOnHold is hold as
	// in RFC 2543; without, it is not known: the peer is where its RTP comes from.
	Remote     netip.AddrPort
	RemoteRTCP netip.AddrPort // RFC 3605, or one port above Remote, or with Mux that itself
	Mux        bool           // RTCP uses the ports of RTP (RFC 5761)
	RemoteSSRC uint32         // of what the peer sends, if it has named just one (RFC 5576); else 0
	PacketTime time.Duration  // how much audio a packet that we send holds, up to codec.MaxPacketTime
	XR         bool           // the peer wants VoIP metrics in extended reports (RFC 3611 section 5)
	Refused    Refused        // the dialog's other streams
	Profile    Profile        // how it is encrypted; zero: not at all
	Keys       Keys           // the peer's, for that
}

// Refused are the streams of a dialog that nobody uses, as m= lines with port 0. Each later
// offer and answer has them before and after ours: the number of m= lines never shrinks, and
// each keeps its place (RFC 3264 section 8).
type Refused struct{ Before, After string }

// RefusedIn finds them in a description that we gave before: what another node needs to go on
// with the dialog.
func RefusedIn(ours []byte) Refused {
	d, err := read(ours)
	if err != nil {
		return Refused{}
	}
	for i := range d.streams {
		if d.streams[i].usable() {
			return d.beside(i)
		}
	}
	return Refused{}
}

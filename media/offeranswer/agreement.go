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
	// ErrNoCommonMedia: we support nothing in the offer. SIP's answer is 488.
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

// Sends reports whether we may send.
func (d Direction) Sends() bool { return d == SendRecv || d == SendOnly }

// Receives reports whether the peer may send to us.
func (d Direction) Receives() bool { return d == SendRecv || d == RecvOnly }

// String returns the SDP attribute.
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
	SSRC      uint32         // of our stream (RFC 5576); 0: not signalled
	SessionID uint64         // constant for the life of a dialog
	Version   uint64         // grows by one whenever our description changes
	Refused   Refused        // the dialog's other streams; an answer takes them from the offer
	Numbers   Numbers        // payload types used so far in the dialog, for an offer
	Profile   Profile        // the dialog's profile, for an offer
	Secrets   Secrets        // nil: no stream is encrypted
	// Opportunistic accepts keys offered with RTP/AVP (RFC 8643). That is useful only if the signalling is confidential.
	Opportunistic bool
	// Sent is the description that we have sent last. ReadAnswer takes our payload types from it; nil: they are the answer's.
	Sent []byte

	offered bool // the SDP being read answers our offer
	terse   bool // static payload types get no a=rtpmap
}

// Media is the result of a negotiation. It is immutable; a re-INVITE produces a new one.
type Media struct {
	// The fields used per packet precede Remote, for cache locality.
	Format codec.Format // the codec, with the payload type that we send in Format.PayloadType
	DTMF   uint8        // payload type of telephone events; 0: none agreed
	// Inbound is nil if the peer sends the same payload types as we do, and no other codec; see Arrived.
	Inbound *Inbound
	// DTMFClock is the clock rate of telephone events in Hz, or 0 if it is Format.ClockRate.
	DTMFClock int
	// ComfortNoise is the payload type of comfort noise (RFC 3389), or 0 if none was negotiated. The static type is accepted anyway.
	ComfortNoise uint8
	Direction    Direction
	PeerOnHold   bool // the peer does not want to hear us
	Fax          bool // T.38 has replaced the audio, and Remote receives UDPTL
	// Remote is where the peer receives RTP. An unspecified address with PeerOnHold is hold as
	// in RFC 2543; without, it is not known: the peer is where its RTP comes from.
	Remote     netip.AddrPort
	RemoteRTCP netip.AddrPort // from RFC 3605, or one port above Remote, or with Mux equal to it
	Mux        bool           // RTCP uses the ports of RTP (RFC 5761)
	XR         bool           // the peer wants VoIP metrics in extended reports (RFC 3611 section 5)
	RemoteSSRC uint32         // if the peer has signalled exactly one (RFC 5576); else 0
	PacketTime time.Duration  // how much audio a packet that we send holds, up to codec.MaxPacketTime
	Refused    Refused        // the dialog's other streams
	Profile    Profile        // the encryption; zero: none
	Keys       Keys           // the peer's keys
}

// Refused are a dialog's rejected streams, as m= lines with port 0. Each later offer and answer repeats them before and after ours: m=
// lines are never removed or reordered (RFC 3264 section 8).
type Refused struct {
	Before string `json:"Before,omitempty"`
	After  string `json:"After,omitempty"`
}

// RefusedIn returns the rejected streams in an earlier SDP of ours, which another node needs for failover.
func RefusedIn(ours []byte) Refused {
	d, err := read(ours)
	if err != nil {
		return Refused{}
	}
	for i := range d.streams {
		if d.streams[i].usable() {
			return d.otherStreams(i)
		}
	}
	return Refused{}
}

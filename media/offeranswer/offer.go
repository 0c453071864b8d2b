package offeranswer

import (
	"errors"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/media/codec"
)

// Offer returns an SDP offer, for an outbound call or an INVITE without an offer. The direction is d, for example SendOnly to hold.
func Offer(formats []codec.Format, l Local, d Direction) ([]byte, error) {
	formats, events := l.Numbers.number(formats)
	m := Media{DTMF: events, Direction: d, PacketTime: defaultPacketTime, XR: true, Mux: true, Profile: l.Profile}
	if slices.ContainsFunc(formats, func(f codec.Format) bool { return f.ClockRate == 8000 }) {
		m.DTMFClock = 8000 // a peer that lacks the first codec may know no other
	}
	return writeOffer(formats, l, m)
}

// OfferSame offers exactly another leg's media, so that its packets can be relayed unchanged: its codec, its packet time, and telephone
// events and extended reports only if it has them. Encryption follows l.Profile, not the other leg. Pass only m.Format to ReadAnswer.
func OfferSame(m Media, l Local, d Direction) ([]byte, error) {
	m.Direction, m.Profile = d, l.Profile
	return writeOffer([]codec.Format{m.Format}, l, m)
}

func writeOffer(formats []codec.Format, l Local, m Media) ([]byte, error) {
	if len(formats) == 0 {
		return nil, errors.New("make an offer: there is no codec to offer")
	}
	return write(l, m.Profile.transport(), formats, m, l.Refused, nil), nil
}

// ReadAnswer reads the answer to our own plain Offer of the same formats and
// direction.
func ReadAnswer(answer []byte, formats []codec.Format, offered Direction) (Media, error) {
	return Local{}.ReadAnswer(answer, formats, offered)
}

// ReadAnswer reads the answer to an Offer made with l. Its encryption must match the offer's.
func (l Local) ReadAnswer(answer []byte, formats []codec.Format, offered Direction) (Media, error) {
	d, err := read(answer)
	if err != nil {
		return Media{}, err
	}
	l.Opportunistic, l.offered = false, true
	_, agreed, err := d.choose(formats, l)
	if err != nil {
		return Media{}, err
	}
	if agreed.Profile.Keying != l.Profile.Keying && (l.Profile != OptionalSDES || agreed.Profile.Keying != Plain) {
		return Media{}, fmt.Errorf("%w: %s was offered, and %s answered", ErrNoCommonMedia, l.Profile, agreed.Profile)
	}
	agreed.Direction = narrow(offered, agreed.Direction)
	return agreed, nil
}

// narrow returns the intersection of the offered and the allowed direction.
func narrow(offered, allowed Direction) Direction {
	sends := offered.Sends() && allowed.Sends()
	receives := offered.Receives() && allowed.Receives()
	switch {
	case sends && receives:
		return SendRecv
	case sends:
		return SendOnly
	case receives:
		return RecvOnly
	default:
		return Inactive
	}
}

package offeranswer

import (
	"math"
	"net/netip"
	"testing"

	"github.com/conclave-voice/conclave/media/codec"
)

func TestOfferShrinksToItsRoom(t *testing.T) {
	formats := []codec.Format{
		{Name: "PCMU", ClockRate: 8000, SampleRate: 8000, PayloadType: 0},
		{Name: "iLBC", ClockRate: 8000, SampleRate: 8000, PayloadType: -1},
		{Name: "G726-32", ClockRate: 8000, SampleRate: 8000, PayloadType: -1},
		{Name: "opus", ClockRate: 48000, SampleRate: 48000, Channels: 2, PayloadType: -1},
		{Name: "G729", ClockRate: 8000, SampleRate: 8000, PayloadType: 18},
	}
	l := Local{Addr: netip.MustParseAddrPort("192.0.2.1:4000")}
	// usable lists the formats with which a phone that has only that one could answer.
	usable := func(offer []byte) (names string) {
		for _, f := range formats {
			if _, agreed, err := Answer(offer, []codec.Format{f}, l); err == nil && agreed.DTMF != 0 {
				names += " " + f.Name
			}
		}
		return names
	}
	const all = " PCMU iLBC G726-32 opus G729"
	room := math.MaxInt
	for _, want := range []string{all, all, " PCMU iLBC opus G729", " PCMU opus G729", " PCMU G729"} {
		offer, complete, err := OfferWithin(formats, l, room)
		if got := usable(offer); err != nil || len(offer) > room || got != want || complete != (want == all) {
			t.Fatalf("in %d bytes: %s, want%s (complete: %v, %v)", room, offer, want, complete, err)
		}
		room = len(offer) - 1
	}
	if offer, _, _ := OfferWithin(formats[3:], l, 0); usable(offer) != " opus G729" {
		t.Errorf("the preferred codec, or DTMF for the other, is lost: %s", offer)
	}
	l.Numbers = "110 g726-32/8000\n"
	if offer, _, _ := OfferWithin(formats, l, 0); usable(offer) != " PCMU G726-32 G729" {
		t.Errorf("the dialog's codec is lost: %s", offer)
	}
}

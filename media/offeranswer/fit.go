package offeranswer

import (
	"cmp"
	"slices"
	"sort"

	"github.com/conclave-voice/conclave/media/codec"
)

// OfferWithin is Offer with SendRecv, for a message that has room for only so many bytes. If the full offer is larger, the static
// payload types lose their a=rtpmap lines, which are optional (RFC 8866 section 6.6). If that is not enough, dynamic formats are left
// out, narrowband ones first, and complete is false. The first format, static ones and those in l.Numbers always stay, so the offer
// may still be too large.
func OfferWithin(formats []codec.Format, l Local, room int) (offer []byte, complete bool, err error) {
	if offer, err = Offer(formats, l, SendRecv); err != nil || len(offer) <= room {
		return offer, true, err
	}
	l.terse = true
	optional := slices.DeleteFunc(slices.Clone(formats), func(f codec.Format) bool {
		return f == formats[0] || f.PayloadType >= 0 || l.Numbers.of(f.Name, f.ClockRate) != 0
	})
	slices.SortStableFunc(optional, func(a, b codec.Format) int { return cmp.Compare(b.SampleRate, a.SampleRate) })
	without := func(n int) []byte {
		dropped := optional[len(optional)-n:]
		rest := slices.DeleteFunc(slices.Clone(formats), func(f codec.Format) bool { return slices.Contains(dropped, f) })
		var shorter []byte
		shorter, err = Offer(rest, l, SendRecv)
		return shorter
	}
	n := sort.Search(len(optional), func(n int) bool {
		shorter := without(n)
		if len(shorter) <= room { // the last one that fits is the search's result
			offer = shorter
		}
		return len(shorter) <= room
	})
	if n == len(optional) {
		offer = without(n)
	}
	return offer, n == 0, err
}

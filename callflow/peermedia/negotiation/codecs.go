package negotiation

import (
	"cmp"
	"strings"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

type codecs = offeranswer.Codecs

// linear is the codec of a hairpin whose audio is decoded anyway.
const linear codecs = "L16/16000"

// family returns the first codec of a list, and one law for both of G.711: those are relayed to each other.
func family(c codecs) codecs {
	if c.First() == "PCMA" {
		return "PCMU"
	}
	return c.First()
}

// Agree reports whether two parties need no transcoding.
func Agree(a, b roster.Media) bool { return a.Codecs != "" && family(a.Codecs) == family(b.Codecs) }

// Outdated reports whether the other party must learn that the media is no longer as told. Alternatives matter only without agreement.
func Outdated(told, own, peer roster.Media) bool {
	return told != own && !(Agree(told, own) && Agree(own, peer) && told.Fax == own.Fax)
}

type quality int

const (
	compressed quality = iota
	g711
	wideband
)

func qualityOf(c codecs) quality {
	switch first := family(c); {
	case first == "G722" || strings.Contains(string(first), "/"):
		return wideband
	case first == "PCMU":
		return g711
	}
	return compressed
}

// within returns the members of a family in a list.
func within(list, of codecs) (members codecs) {
	for c := range list.All {
		if family(c) == of {
			members = members.And(c)
		}
	}
	return members
}

// common returns the family at which two parties meet, or "". It is the same in either order, so both legs find it alone. One in
// use comes first, because it takes one re-INVITE. Another must be G.711 or better, and as good as the worse of those.
func common(a, b codecs) (best codecs) {
	rank := func(c codecs) quality {
		if c == family(a) || c == family(b) {
			return qualityOf(c) + wideband + 1
		}
		return qualityOf(c)
	}
	floor := max(g711, min(qualityOf(a), qualityOf(b)))
	for c := range a.All {
		c = family(c)
		better := best == "" || cmp.Or(cmp.Compare(rank(c), rank(best)), cmp.Compare(c, best)) > 0
		if better && within(b, c) != "" && rank(c) >= floor {
			best = c
		}
	}
	return best
}

// hairpinCodec returns the codec for a hairpin between two parties, or "" while one is unknown.
func hairpinCodec(a, b roster.Media) codecs {
	switch {
	case Agree(a, b):
		return a.Codecs.First()
	case a == roster.Media{} || b == roster.Media{}:
		return ""
	}
	return linear
}

package phonevideo

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/video"
)

// party is a choice with a phone that answers with its favourite format.
type party struct {
	choice
	can, described offeranswer.VideoFormats
	echoes         bool
	offers         int
}

func newParty(can ...string) *party {
	return &party{choice: choice{terms: terms{allowed: true, bridged: true, proposes: true}, preferred: video.VP8},
		can: offeranswer.DecodeVideoFormats(can...)}
}

func (p *party) turnOn() *party {
	p.offered(&offeranswer.VideoLine{Formats: p.can}, false)
	p.described = offeranswer.VideoFormats{p.format()}
	return p
}

// step reports whether the phone has got an offer.
func (p *party) step() bool {
	offer := p.proposal()
	proposal := offer
	switch {
	case p.followOff():
		p.described = nil
		return true
	case len(offer) > 0:
	case p.outdates(p.described, 0):
		offer, proposal = offeranswer.VideoFormats{p.format()}, nil
	default:
		return false
	}
	p.offers++
	for _, f := range p.can {
		if offer.Has(f.Codec) {
			p.described = offeranswer.VideoFormats{offer.Find(f.Codec)}
			if p.echoes {
				f = p.described[0]
			}
			p.accepted(offeranswer.VideoLine{Formats: offeranswer.VideoFormats{f}}, proposal)
			return true
		}
	}
	p.described = nil
	p.declined(proposal, false)
	return true
}

// agree lets both parties act at the same time until they rest, and checks the encoding that both then have.
func agree(t *testing.T, a, b *party, want string) {
	t.Helper()
	for range 10 {
		a.partner, b.partner = decodeWish(b.wish().encode()), decodeWish(a.wish().encode())
		first, second := a.step(), b.step()
		if first || second {
			continue
		}
		for _, p := range []*party{a, b} {
			if got, _, _ := strings.Cut(strings.Join(p.described.Encode(), ""), " "); got != want {
				t.Fatalf("a phone has %q, want %q", got, want)
			}
		}
		return
	}
	t.Fatal("the offers do not end")
}

func TestPartiesAgreeAndPreferWhatCanBeRecorded(t *testing.T) {
	for recorded, b := range map[string]*party{"VP8": newParty("H265 98", "VP8 99"), "H265": newParty("H265 98")} {
		a := newParty("VP8 96", "H265 97").turnOn()
		agree(t, a, b, "H265")
		a.recorded, b.recorded = true, true
		agree(t, a, b, recorded)
	}
}

func TestEachCameraIsOfferedOnce(t *testing.T) {
	a, b := newParty("VP8 96"), newParty()
	for i := range 3 {
		agree(t, a.turnOn(), b, "")
		if b.offers != i+1 || a.offers != 0 {
			t.Fatalf("%d and %d offers after %d attempts", a.offers, b.offers, i+1)
		}
	}
	b.can = a.can
	agree(t, a, b.turnOn(), "VP8")
}

func TestHoldWithoutVideoLeavesThePartnersOn(t *testing.T) {
	a, b := newParty("VP8 96").turnOn(), newParty("VP8 96")
	agree(t, a, b, "VP8")
	a.offered(nil, true)
	b.partner = a.wish()
	if a.step() || b.step() {
		t.Error("a phone has got an offer")
	}
	agree(t, b, newParty("VP8 96"), "VP8") // a transfer
}

func TestEchoedParametersSettle(t *testing.T) {
	a, b := newParty("VP8 96 max-fr=15").turnOn(), newParty("VP8 96 max-fr=30").turnOn()
	a.echoes, b.echoes = true, true
	agree(t, a, b, "VP8")
}

func TestRoomsAndOlderNodesGetNoOpaqueFormat(t *testing.T) {
	for want, own := range map[string]string{
		"": "AV1 97", "H264 97 profile-level-id=42801f;packetization-mode=1": "H264 97 profile-level-id=428028;packetization-mode=1;max-br=9",
	} {
		a := newParty("H265 96", own).turnOn()
		agree(t, a, newParty("H265 98 sprop-vps=QAE="), "H265")
		a.preferred = a.common()
		saved, read := Saved{VideoOn: true}, Saved{}
		saved.setChoice(a.choice)
		text, err := json.Marshal(saved)
		if err = errors.Join(err, json.Unmarshal(text, &read)); err != nil {
			t.Fatal(err)
		}
		if c := read.choice(); c.format() != a.format() || c.wish().encode() != a.wish().encode() || !c.wantsStream() {
			t.Errorf("%s is restored as %+v", text, c)
		}
		read.VideoBridge = nil
		a.setTerms(terms{allowed: true, expected: true})
		for _, c := range []choice{read.choice(), a.choice} {
			if got := strings.Join(c.usable().Encode(), ","); got != want || c.wantsStream() != (want != "") {
				t.Errorf("%q, want %q", got, want)
			}
		}
	}
}

func TestWishFormat(t *testing.T) {
	const want = "1\nVP8 96\nH263 34 CIF=1"
	if got := newParty("H263 34 CIF=1", "VP8 96").turnOn().wish().encode(); got != want {
		t.Errorf("%q, but other nodes expect %q", got, want)
	}
}

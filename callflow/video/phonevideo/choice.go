package phonevideo

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/store"
)

// maxAmendments bounds how often a phone's answers change its parameters. Two phones that echo each other's would never settle.
const maxAmendments = 3

// terms are what a call's conference allows.
type terms struct {
	allowed   bool // the phone's offer of video is accepted
	expected  bool // the conference has video from its start, so we offer it whatever another party wants
	bridged   bool // the formats follow partner, and may be opaque
	proposes  bool // the phone may be offered formats that it has not named
	recorded  bool
	customer  store.CustomerID
	partner   wish
	partnerID store.ParticipantID
}

// choice decides whether a phone has video, and in which format. It is pure, and a copy is a snapshot.
type choice struct {
	terms
	line       *offeranswer.VideoLine   // what the phone can do, or nil if it wants no video; replaced, never changed
	round      int                      // as in wish
	calling    bool                     // a callee has yet to answer its first offer
	preferred  video.Codec              // unless the partner decides
	proposed   offeranswer.VideoFormats // in this round, and to this partner
	amendments int
}

func (c *choice) setTerms(t terms) {
	if t.partnerID != c.partnerID && c.partnerID != "" {
		c.proposed, c.amendments = nil, 0
	}
	c.terms = t
}

func (c *choice) on() bool { return c.line != nil && c.line.Direction != offeranswer.Inactive }

func (c *choice) wish() wish {
	if !c.on() {
		return wish{round: c.round}
	}
	return wish{c.round, c.usable()}
}

// usable returns the phone's formats that its conference can carry.
func (c *choice) usable() offeranswer.VideoFormats {
	switch {
	case c.line == nil:
		return nil
	case c.bridged:
		return c.line.Formats
	}
	return c.line.Formats.ForRooms()
}

// common returns the best codec of both parties, or 0.
func (c *choice) common() video.Codec {
	for _, f := range c.usable().Sorted() {
		if c.partner.formats.Has(f.Codec) {
			return f.Codec
		}
	}
	return 0
}

// format returns the one to describe to the phone, or the zero value.
func (c *choice) format() (f offeranswer.VideoFormat) {
	own := c.usable()
	if len(own) == 0 {
		return f
	}
	f = cmp.Or(own.Find(c.common()), own.Find(c.preferred), own.Sorted()[0])
	if c.bridged {
		return f.Facing(c.partner.formats.Find(f.Codec))
	}
	return f
}

// wantsStream reports whether a phone without a stream is offered its format.
func (c *choice) wantsStream() bool {
	return c.allowed && (c.common() != 0 || c.expected && !c.partner.on() && len(c.usable()) > 0)
}

// proposal returns the partner's formats to try on the phone. An answer may name just one of a phone's formats, so it may have more.
func (c *choice) proposal() offeranswer.VideoFormats {
	formats, common := c.partner.formats.Without(c.proposed).Sorted(), c.common()
	switch {
	case c.calling:
	case !c.allowed || !c.proposes || !c.on() && c.partner.round <= c.round:
		return nil
	case !c.on() || common == 0:
	case c.recorded && common.Opaque():
		formats = slices.DeleteFunc(formats, func(f offeranswer.VideoFormat) bool { return f.Codec.Opaque() })
	default:
		return nil
	}
	return formats.NumberedBeside(c.usable())
}

// outdates reports whether a stream needs a new offer. described are the formats of our last description.
func (c *choice) outdates(described offeranswer.VideoFormats, sent video.Codec) bool {
	if !c.on() || c.common() == 0 {
		return false
	}
	f := c.format()
	return !described.Has(f.Codec) || len(described) > 1 && sent != f.Codec ||
		c.line.Formats.Find(f.Codec).Facing(described.Find(f.Codec)) != f
}

// lead makes the partner follow this phone.
func (c *choice) lead() { c.round, c.calling, c.proposed = max(c.round, c.partner.round)+1, false, nil }

// followOff turns video off if the partner has done so, and reports that.
func (c *choice) followOff() bool {
	if !c.on() || c.partner.on() || c.partner.round <= c.round {
		return false
	}
	c.line, c.round, c.proposed = nil, c.partner.round, nil
	return true
}

// offered takes the line of the phone's offer, or nil. A hold does not end the partner's video.
func (c *choice) offered(line *offeranswer.VideoLine, held bool) {
	before := *c
	if held && line != nil && c.line != nil { // our later offers must not prolong the hold
		line.Direction = c.line.Direction
	}
	c.line, c.calling, c.amendments = line, false, 0
	switch {
	case held && !c.on():
		c.round = max(c.round, c.partner.round)
	case c.on() != before.on(), c.on() && line.Direction.Receives() && !before.line.Direction.Receives():
		c.lead()
	}
}

// accepted takes the phone's answer. proposal is nil if the offer had the phone's own format.
func (c *choice) accepted(answer offeranswer.VideoLine, proposal offeranswer.VideoFormats) {
	if c.line == nil || proposal != nil && !c.on() {
		c.line, c.round, c.calling, c.proposed, c.amendments = &answer, max(c.round, 1), false, nil, 0
		if !c.on() {
			c.lead()
		}
		return
	}
	line := *c.line
	line.Profile = answer.Profile
	amends := slices.ContainsFunc(answer.Formats, func(f offeranswer.VideoFormat) bool { return f != line.Formats.Find(f.Codec) })
	if proposal != nil || c.bridged && amends && c.amendments < maxAmendments {
		line.Formats = line.Formats.With(answer.Formats)
		c.amendments++
	}
	c.line, c.proposed = &line, slices.Concat(c.proposed, proposal)
}

// declined takes the refusal of a proposal. partial is set if more formats wait for the next offer.
func (c *choice) declined(proposal offeranswer.VideoFormats, partial bool) {
	c.calling, c.proposed = false, slices.Concat(c.proposed, proposal)
	if !c.on() && !partial {
		c.lead()
	}
}

// forget removes formats to which the phone does not change, so that the partner changes instead.
func (c *choice) forget(formats offeranswer.VideoFormats) {
	line := *c.line
	line.Formats = line.Formats.Without(formats)
	c.line, c.proposed = &line, slices.Concat(c.proposed, formats)
}

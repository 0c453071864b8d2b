package leg

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

// Codecs tracks the codecs of a leg's endpoint, and changes the one in use. Any goroutine may use it once the leg is open.
type Codecs struct {
	sdp *negotiation // its lock guards the other fields

	known   offeranswer.Codecs // from the endpoint's last offer, and its answers since
	offered offeranswer.Codecs // from that offer alone
	chosen  bool
	pinned  bool
}

// Codecs returns a leg's Codecs.
func (l *Leg) Codecs() *Codecs { return &l.sdp.codecs }

// CodecState is what an endpoint has shown of its codecs.
type CodecState struct {
	// Codecs begins with the one in use. It is empty before the endpoint's first description.
	Codecs offeranswer.Codecs
	// Partial is set if the endpoint has only answered. Many answers have just one codec.
	Partial bool
	// Chosen is set if the endpoint has asked for the codec in use during the call.
	Chosen bool
}

// State returns the current state.
func (c *Codecs) State() CodecState {
	inUse := c.inUse()
	c.sdp.mu.Lock()
	defer c.sdp.mu.Unlock()
	if c.known != "" && c.known.First() != inUse {
		c.known = inUse.And(c.known)
	}
	return CodecState{Codecs: c.known, Partial: c.offered == "", Chosen: c.chosen}
}

func (c *Codecs) inUse() offeranswer.Codecs {
	return offeranswer.CodecOf(c.sdp.leg.media.Agreed().Format)
}

// Prefer replaces Peer.Codecs.
func (c *Codecs) Prefer(first offeranswer.Codecs) {
	c.sdp.mu.Lock()
	defer c.sdp.mu.Unlock()
	c.sdp.peer.Codecs = first
}

// Pin sets whether answers keep the codec in use, wherever the offer lists it. A new offer that begins with G.711 still gets that.
func (c *Codecs) Pin(on bool) {
	c.sdp.mu.Lock()
	defer c.sdp.mu.Unlock()
	c.pinned = on
}

// Switch sends a re-INVITE with only these codecs, and waits for the answer. After an error the call continues as it was.
func (c *Codecs) Switch(ctx context.Context, to offeranswer.Codecs) error {
	n, from := c.sdp, c.inUse()
	return n.propose(ctx, func() ([]byte, error) {
		if n.fax.line != nil || c.inUse() != from {
			return nil, errOvertaken
		}
		formats, _ := to.Split(n.offered())
		return n.offerFormats(n.again(), formats)
	}, n.leg.RemoteAnswer)
}

// applied takes an offer of the endpoint with these codecs, or else an answer. before was in use until then.
func (c *Codecs) applied(theirs []byte, offered, before offeranswer.Codecs) {
	changed := c.inUse() != before
	c.sdp.mu.Lock()
	defer c.sdp.mu.Unlock()
	if offered == "" {
		c.chosen = c.chosen && !changed
		c.known = c.known.And(offeranswer.CodecsIn(theirs, c.sdp.offered()))
		return
	}
	c.chosen = c.chosen || c.known != "" && (changed || offered.OnlyG711())
	c.known, c.offered = offered, offered
}

// keeps reports whether the answer to an offer keeps the codec in use because of Pin. The lock is held, here and below.
func (c *Codecs) keeps(offered offeranswer.Codecs) bool {
	return c.pinned && offered.Has(c.inUse()) && (offered == c.offered && c.sdp.fax.line == nil || !offered.First().OnlyG711())
}

// ordered returns the formats for an offer that begins with some codecs.
func (c *Codecs) ordered(first offeranswer.Codecs) []codec.Format {
	listed, others := first.Split(c.sdp.offered())
	formats := slices.Concat(listed, others)
	if c.sdp.peer.Internal { // the other end takes the first, and the offer goes into checkpoints
		return formats[:1]
	}
	return formats
}

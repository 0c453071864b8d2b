package negotiation

import (
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

const (
	// OfferTimeout bounds the wait for an answer. A fax machine tries for 35 s (T1 of ITU-T T.30), which leaves time for G.711.
	OfferTimeout = 6 * time.Second
	// confirmTime is how long after an offer of T.38 the other party may take to publish that it has it too.
	confirmTime = OfferTimeout + 2*time.Second
	// askPause is between two requests to a leg that is unavailable.
	askPause = 100 * time.Millisecond
	// settleTime lets endpoints act first: many narrow their codecs just after the answer.
	settleTime = time.Second
	// retryPause follows a failed re-INVITE. It is within the range for glare (RFC 3261 section 14.1).
	retryPause = 3 * time.Second
	// maxTries bounds the re-INVITEs for one cause: a new party, its change to G.711, or the end of a fax.
	maxTries = 3
)

// Bridge is one leg's side of a two-party call. The zero value is ready.
type Bridge struct {
	seen     Observed
	offer    *offer // the endpoint's, while it waits
	asks     int
	inviting Effect // the re-INVITE under way, or nil

	unfit     codecs // has cost a hairpin a lossy encoding of its own
	tries     int
	recalls   int       // see recall
	notBefore time.Time // of the next re-INVITE
	differs   time.Time // since when another codec would be better, or zero
	confirmBy time.Time // see confirmTime
}

type offer struct {
	t38   offeranswer.T38
	until time.Time
	askAt time.Time // zero while a request is under way
}

// Media returns what the other party is to know of a leg.
func (b *Bridge) Media(own Leg) roster.Media {
	m := roster.Media{Codecs: own.Codecs, Fax: own.Fax, NeedsG711: own.Chosen && qualityOf(own.Codecs) == g711}
	if b.fixed(own) {
		m.Codecs = own.Codecs.First()
	}
	return m
}

// fixed reports whether a leg keeps its codec, although the call is transcoded. In-band DTMF needs G.711.
func (b *Bridge) fixed(own Leg) bool {
	return own.Browser || own.Chosen || own.InBand && qualityOf(own.Codecs) == g711 || b.tries >= maxTries
}

// Due returns when the next Observed is needed, or the zero time.
func (b *Bridge) Due() time.Time {
	switch o := b.offer; {
	case o == nil:
		return time.Time{}
	case o.askAt.IsZero():
		return o.until
	default:
		return o.askAt
	}
}

// Handle takes an event, and returns what to do, or nil.
func (b *Bridge) Handle(now time.Time, event Event) Effect {
	defer b.confirm()
	switch e := event.(type) {
	case Observed:
		b.observe(e)
		if b.offer != nil {
			return b.ask(now)
		}
		if b.inviting == nil && e.Own.Fax && b.tries >= maxTries {
			return b.recall(now)
		}
		if b.inviting == nil {
			b.inviting = b.follow(now)
			return b.inviting
		}
	case Offered:
		if b.inviting != nil || b.offer != nil {
			return Respond{Reply{Outcome: Glare}}
		}
		b.offer = &offer{t38: e.T38, until: now.Add(OfferTimeout), askAt: now}
		return b.ask(now)
	case Replied:
		return b.replied(now, e)
	case Requested:
		return b.requested(now, e.T38)
	case Finished:
		return b.finished(now, e.Reply)
	}
	return nil
}

func (b *Bridge) observe(o Observed) {
	was := b.seen
	if o.Party != was.Party || o.Own.Fax != was.Own.Fax || o.Own.Fax && o.Peer.Fax || o.Peer.NeedsG711 && !was.Peer.NeedsG711 {
		b.tries, b.recalls = 0, 0
	}
	if o.Peer.Fax && !was.Peer.Fax {
		b.confirmBy = time.Time{}
	}
	b.seen = o
}

// confirm ends the wait for the other party's T.38 if that party already had it when an offer was settled. It publishes nothing new
// after an offer that only changes attributes.
func (b *Bridge) confirm() {
	if b.seen.Peer.Fax && b.offer == nil && b.inviting == nil {
		b.confirmBy = time.Time{}
	}
}

func (b *Bridge) ask(now time.Time) Effect {
	o := b.offer
	switch {
	case b.seen.Peer.Mixed || !b.seen.Own.Established || !now.Before(o.until):
		b.offer = nil
		return Respond{Reply{Outcome: Refused}}
	case o.askAt.IsZero() || now.Before(o.askAt):
		return nil
	}
	b.asks++
	o.askAt, b.confirmBy = time.Time{}, now.Add(confirmTime)
	return Ask{b.asks, o.t38, o.until}
}

// recall asks the other party back to T.38, which the endpoint refuses to leave. Nobody waits for the reply.
func (b *Bridge) recall(now time.Time) Effect {
	if b.seen.Peer.Mixed || b.recalls >= maxTries || now.Before(b.confirmBy) {
		return nil
	}
	b.asks++
	b.recalls++
	b.confirmBy = now.Add(confirmTime)
	return Ask{b.asks, b.seen.Own.T38, now.Add(OfferTimeout)}
}

func (b *Bridge) replied(now time.Time, e Replied) Effect {
	switch {
	case b.offer == nil || e.ID != b.asks:
		return nil
	case e.Reply.Outcome == Unavailable:
		b.offer.askAt = now.Add(askPause)
		return nil
	}
	b.offer = nil
	return Respond{e.Reply}
}

func (b *Bridge) requested(now time.Time, t38 offeranswer.T38) Effect {
	switch own := b.seen.Own; {
	case b.offer != nil:
		return Return{Reply{Outcome: Glare}}
	case own.Held || own.Browser:
		return Return{Reply{Outcome: Refused}}
	case b.inviting != nil || !own.Established:
		return Return{Reply{Outcome: Unavailable}}
	}
	b.inviting, b.confirmBy = BeginFax{t38}, now.Add(confirmTime)
	return b.inviting
}

func (b *Bridge) finished(now time.Time, r Reply) Effect {
	invite := b.inviting
	b.inviting, b.differs = nil, time.Time{}
	if _, requested := invite.(BeginFax); requested {
		return Return{r}
	}
	b.tries++
	if _, optional := invite.(Switch); optional && r.Outcome == Refused {
		b.tries = maxTries
	}
	if r.Outcome != Accepted {
		b.notBefore = now.Add(retryPause)
	} else if b.seen.Beyond != nil { // no endpoint sees a hairpin's re-INVITEs
		b.tries = 0
	}
	return nil
}

// follow returns the re-INVITE that brings the leg in line with the other party, or nil.
func (b *Bridge) follow(now time.Time) Effect {
	own, peer := b.seen.Own, b.seen.Peer
	if !own.Established || b.tries >= maxTries || now.Before(b.notBefore) || (peer == roster.Media{}) || peer.Fax {
		return nil
	}
	if own.Fax {
		if now.Before(b.confirmBy) {
			return nil
		}
		return EndFax{peer.Codecs.First().And(own.Codecs)}
	}
	to, urgent := b.wanted()
	if to == "" || family(to) == family(own.Codecs) || own.Held {
		b.differs = time.Time{}
		return nil
	}
	if b.differs.IsZero() {
		b.differs = now
	}
	if !urgent && now.Sub(b.differs) < settleTime {
		return nil
	}
	if b.recodes() {
		b.unfit = own.Codecs.First()
	}
	return Switch{to}
}

// recodes reports whether a hairpin has its parties' codec in vain.
func (b *Bridge) recodes() bool {
	s := b.seen
	return s.Recoded && qualityOf(s.Own.Codecs) != g711 && hairpinCodec(s.Peer, *s.Beyond) == s.Own.Codecs.First()
}

// wanted returns the codecs that would suit the other party, or "".
func (b *Bridge) wanted() (to codecs, urgent bool) {
	own, peer := b.seen.Own, b.seen.Peer
	bothLaws := func() codecs { return peer.Codecs.First().And(offeranswer.G711) }
	switch {
	case b.seen.Beyond != nil:
		to = hairpinCodec(peer, *b.seen.Beyond)
		if to != "" && to == b.unfit || b.recodes() {
			to = linear
		}
		return to, to != linear
	case peer.Mixed || own.Browser || family(own.Codecs) == family(peer.Codecs):
		return "", false
	case peer.NeedsG711:
		return bothLaws(), true
	case b.fixed(own) || b.seen.InConference:
		return "", false
	}
	to = within(own.Codecs, common(own.Codecs, peer.Codecs))
	// Nearly every endpoint has G.711. But one that has answered with a compressed codec may lack the bandwidth.
	if to == "" && own.Partial && qualityOf(own.Codecs) == wideband && qualityOf(peer.Codecs) == g711 {
		return bothLaws(), false
	}
	return to, false
}

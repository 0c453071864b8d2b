package peermedia

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/peermedia/negotiation"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// turnTimeout is how much longer than the Bridge a dialog waits, in case the call's turn is busy.
const turnTimeout = time.Second

var errRefused = fmt.Errorf("%w: the other party has not accepted T.38", offeranswer.ErrNoCommonMedia)

func (p *part) AnswerFax(offer offeranswer.T38) (none offeranswer.T38, _ error) {
	ctx, cancel := context.WithTimeout(context.Background(), negotiation.OfferTimeout+turnTimeout)
	defer cancel()
	if d := p.call.Leg.Dialog(); d != nil {
		d.InterruptOnBye(cancel) // or the wait would be charged
	}
	reply := p.await(ctx, func(to chan<- negotiation.Reply) {
		p.respond = to
		p.handle(negotiation.Offered{T38: offer}, nil)
	})
	switch reply.Outcome {
	case negotiation.Accepted:
		return reply.T38, nil
	case negotiation.Glare:
		return none, &signaling.StatusError{Status: 491}
	}
	p.Renegotiated() // the endpoint may need G.711 now
	return none, errRefused
}

// offerFax takes the other party's offer.
func (p *part) offerFax(ctx context.Context, o FaxOffer) negotiation.Reply {
	if !p.isHairpin() {
		return p.await(ctx, func(to chan<- negotiation.Reply) { p.handle(negotiation.Requested{T38: o.T38}, to) })
	}
	other := partOf(hairpin.Other(p.call))
	if other == nil || o.Hops >= maxHops {
		return refused
	}
	return p.service.ask(ctx, other.view.Load().route, o.T38, o.Hops+1)
}

// await runs begin on the call's turn, and waits for the reply.
func (p *part) await(ctx context.Context, begin func(chan<- negotiation.Reply)) negotiation.Reply {
	c, replies := p.call, make(chan negotiation.Reply, 1)
	c.Do(func() {
		if !c.Active() || ctx.Err() != nil {
			replies <- refused
			return
		}
		p.review()
		begin(replies)
	})
	select {
	case reply := <-replies:
		return reply
	case <-ctx.Done():
	case <-c.Done():
	}
	return unavailable
}

func (p *part) RelayFax(datagram []byte) { p.relayFax(datagram, 0) }

func (p *part) relayFax(datagram []byte, hops uint8) {
	if v := p.view.Load(); !v.muted && !v.held {
		p.service.send(v.route, datagram, hops)
	}
}

// sendFax takes the other party's datagram.
func (p *part) sendFax(datagram []byte, hops uint8) {
	switch v := p.view.Load(); {
	case v.held:
	case !v.hairpin:
		p.call.Leg.Fax().Send(datagram)
	case hops < maxHops:
		if other := partOf(hairpin.Other(p.call)); other != nil {
			other.relayFax(datagram, hops+1)
		}
	}
}

func (p *part) faxChanged(on bool) {
	c, detail := p.call, "ended"
	if on {
		detail = "T.38"
	}
	p.faxes = on
	c.Step("fax", call.OK, detail)
	c.Failover.Save()
}

package peermedia

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/peermedia/negotiation"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// handle gives the Bridge an event, and carries its effect out. requester gets the reply to a negotiation.Requested.
func (p *part) handle(event negotiation.Event, requester chan<- negotiation.Reply) {
	c := p.call
	switch e := p.bridge.Handle(c.Now(), event).(type) {
	case negotiation.Respond:
		select {
		case p.respond <- e.Reply:
		default: // the dialog has given up on an earlier offer
		}
	case negotiation.Return:
		requester <- e.Reply
	case negotiation.Ask:
		p.ask(e)
	case negotiation.BeginFax:
		p.reinvite("T.38", requester, func(ctx context.Context) (offeranswer.T38, error) { return c.Leg.Fax().Begin(ctx, e.T38) })
	case negotiation.EndFax:
		p.reinvite("audio", nil, func(ctx context.Context) (none offeranswer.T38, _ error) {
			return none, c.Leg.Fax().End(ctx, e.First)
		})
	case negotiation.Switch:
		p.reinvite(string(e.To), nil, func(ctx context.Context) (none offeranswer.T38, _ error) {
			return none, c.Leg.Codecs().Switch(ctx, e.To)
		})
	}
}

func (p *part) ask(e negotiation.Ask) {
	c := p.call
	c.Node.Tasks.Go("fax offer", func() {
		ctx, cancel := context.WithTimeout(context.Background(), e.Until.Sub(c.Now()))
		defer cancel()
		reply := p.service.ask(ctx, p.view.Load().route, e.T38, 0)
		c.Do(func() { p.handle(negotiation.Replied{ID: e.ID, Reply: reply}, nil) })
	})
}

func (p *part) reinvite(with string, requester chan<- negotiation.Reply, send func(context.Context) (offeranswer.T38, error)) {
	c := p.call
	c.Node.Tasks.Go("re-INVITE", func() { // it ends with the dialog at the latest
		ctx, cancel := context.WithTimeout(context.Background(), negotiation.OfferTimeout)
		defer cancel()
		answer, err := send(ctx)
		c.Do(func() {
			if err != nil {
				c.Step("media", call.Refused, "re-INVITE with "+with+": "+call.Readable(err.Error()))
			} else if c.Active() {
				c.Step("media", call.OK, "re-INVITE with "+with)
				c.Failover.Save()
			}
			p.handle(negotiation.Finished{Reply: negotiation.Reply{Outcome: outcomeOf(err), T38: answer}}, requester)
			p.review()
		})
	})
}

func outcomeOf(err error) negotiation.Outcome {
	switch {
	case err == nil:
		return negotiation.Accepted
	case signaling.IsGlare(err):
		return negotiation.Glare
	}
	return negotiation.Refused
}

package call

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// earlyMediaTime extends leg.UnheardTime before the answer. PSTN gateways often open the path from the caller only then.
const earlyMediaTime = time.Minute

// Peer returns what is known of the endpoint's media address. Carriers send media from other addresses than signaling, so
// their SDP is believed for a while. Any other caller is sent audio only where its own comes from.
func (c *Call) Peer() leg.Peer {
	source, _ := netip.ParseAddrPort(c.Row.Source)
	p := session.Peer{Host: source.Addr()}
	if c.Party.Trusted {
		p.ConsentTimeout = leg.UnheardTime
		if c.Target.EarlyMedia {
			p.ConsentTimeout += earlyMediaTime
		}
	}
	return leg.Peer{Peer: p, Internal: strings.EqualFold(c.Row.Transport, signaling.Internal)}
}

// Accept opens the media of an inbound call, and answers it or starts early media. It returns false if the call is over.
func (c *Call) Accept(ctx context.Context, in *signaling.Invite, a Acceptance) bool {
	c.Switch(a.App)
	peer := c.Peer()
	peer.Local = netip.AddrPortFrom(in.Flow().Local.Addr(), 0)
	if a.EarlyMedia && peer.ConsentTimeout > 0 {
		peer.ConsentTimeout += c.Node.RingTime
	}
	if err := c.Leg.Open(peer); err != nil {
		c.Reject(in, c.NoPort(err, 30*time.Second))
		return false
	}
	if a.Focus {
		in.LeadsToConference()
	}
	description, rejection := c.Negotiate(in)
	if rejection == nil && a.Confirm != nil {
		rejection = a.confirm(ctx, c, in)
	}
	if rejection != nil {
		c.Reject(in, rejection)
		return false
	}
	if a.EarlyMedia || c.Target.EarlyMedia && in.Offer() != nil {
		c.Failover.answering.delayAnswer(in)
		if err := c.Leg.Progress(in, description); err != nil {
			c.cancelled(err)
			return false
		}
		c.Audio.awaitsAnswer = in.Offer() == nil
		if c.Audio.awaitsAnswer {
			c.Step("early-media", OK, "none, because the INVITE has no offer")
		} else {
			c.Step("early-media", OK, c.Leg.Agreement())
		}
		c.Flush()
		return true
	}
	return c.Failover.answering.answerAtOnce(ctx, in, description)
}

func (a Acceptance) confirm(ctx context.Context, c *Call, in *signaling.Invite) *Rejection {
	to, rejection := a.Confirm(ctx)
	if rejection != nil {
		return rejection
	}
	to.showFor(c)
	if to.Number != "" {
		in.Assert(to.party())
	}
	return nil
}

// MarkAnswered records that either side has answered. beginStay may be nil. It runs before the first checkpoint, because another node
// would take the stay's start and carrier from that.
func (c *Call) MarkAnswered(detail string, beginStay func()) {
	c.answeredAt = c.Now()
	c.Row.AnsweredAt, c.Row.SIPStatus = c.answeredAt, 200
	c.updateActivity()
	c.beginReception()
	c.Step("answer", OK, detail)
	c.Flush()
	if beginStay != nil {
		beginStay()
	}
	c.Failover.Save()
	c.Failover.answering.saved.Set()
}

// Answer answers a call in early media; its stay, if it has one, costs from then on. It does nothing to an answered call,
// and returns false if the call cannot go on.
func (c *Call) Answer() bool {
	if c.Answered() {
		return true
	}
	c.Failover.answering.noteInvite()
	defer c.Failover.answering.saved.Set()
	if err := c.Leg.PickUp(); err != nil {
		c.Step("answer", Failed, err.Error())
		if _, cancelled := errors.AsType[*signaling.EndedError](err); !cancelled { // else Disconnected is on its way
			c.Release(store.CauseError, prompt.ServiceError)
		}
		return false
	}
	c.MarkAnswered("", func() {
		if stay := c.Charge.Stay; stay != nil {
			ctx, cancel := c.Node.StoreContext(context.Background())
			defer cancel()
			stay.Answered(ctx, c.answeredAt, nil)
		}
	})
	return true
}

// Answered reports whether the call has been answered.
func (c *Call) Answered() bool { return !c.Row.AnsweredAt.IsZero() }

// AnsweredAt returns the time of the answer by this node's clock, even if another node has answered.
func (c *Call) AnsweredAt() time.Time { return c.answeredAt }

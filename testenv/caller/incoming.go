package caller

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Cancelled begins the reason of an incoming call that stopped ringing. The CANCEL's Reason header follows after a comma.
const Cancelled = "CANCEL"

// incoming is the server transaction of the INVITE that began a call.
type incoming struct {
	invite       *sip.Request
	source       netip.AddrPort
	response     string // the latest
	final        bool
	talks        bool          // as in Account
	ack          chan struct{} // closed by acknowledge
	acknowledged time.Time
}

// acknowledge takes an ACK. The call's mu is held.
func (in *incoming) acknowledge() {
	if in.acknowledged.IsZero() {
		in.acknowledged = time.Now()
		close(in.ack)
	}
}

// receive makes a new call the callee's side of an INVITE.
func (c *Call) receive(r *sip.Request, from netip.AddrPort, offer remote, talks bool) {
	c.id, c.theirs, c.from, c.to, c.remote = r.CallID().Value(), r.CSeq().SeqNo, r.To().Address, r.From().Address, offer
	c.remoteTag, _ = r.From().Params.Get("tag")
	c.recordRoute(r)
	c.follow(r.Contact())
	ringing := response(r, 180, "Ringing", c.tag)
	ringing.AppendHeader(&sip.ContactHeader{Address: c.contact})
	if talks {
		ringing.AppendHeader(sip.NewHeader("Allow-Events", "talk,hold,conference,refer,check-sync"))
	}
	c.incoming = &incoming{invite: r, source: from, response: ringing.String(), talks: talks, ack: make(chan struct{})}
	c.ear.event(time.Now(), fmt.Sprintf("%s calls through %v", c.dial.Number, from))
}

// Acknowledged returns when the final response to an incoming call got its ACK, or the zero time.
func (c *Call) Acknowledged() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.incoming == nil {
		return time.Time{}
	}
	return c.incoming.acknowledged
}

// Peer is the user part of the other party's address: the dialled number, or the caller's.
func (c *Call) Peer() string { return c.dial.Number }

// Invite is the text of the INVITE that began a call from Line.Ringing.
func (c *Call) Invite() string { return c.incoming.invite.String() }

// Called is the user part of the first INVITE's Request-URI.
func (c *Call) Called() string {
	if c.incoming == nil {
		return c.dial.Number
	}
	return c.incoming.invite.Recipient.User
}

// takeRinging handles a retransmission or a CANCEL of the first INVITE, and reports whether r was one. mu is held.
func (c *Call) takeRinging(r *sip.Request, from netip.AddrPort) bool {
	in := c.incoming
	if in == nil || r.CSeq().SeqNo != in.invite.CSeq().SeqNo || r.Method != sip.INVITE && r.Method != sip.CANCEL {
		return false
	}
	if r.Method == sip.INVITE {
		c.phone.send(from, in.response)
		return true
	}
	c.phone.send(from, response(r, 200, "OK", c.tag).String())
	if !in.final {
		in.source = from // another node cancels for one that has failed
		c.conclude(response(in.invite, 487, "Request Terminated", c.tag))
		c.end(withReason(Cancelled, r))
	}
	return true
}

// conclude sends the final response to the first INVITE. mu is held.
func (c *Call) conclude(res *sip.Response) {
	c.incoming.response, c.incoming.final = res.String(), true
	c.phone.send(c.incoming.source, c.incoming.response)
}

func withReason(text string, r *sip.Request) string {
	if reason := header(r, "Reason"); reason != "" {
		return text + ", " + reason
	}
	return text
}

// Answer accepts a call from [Line.Ringing], and waits for the ACK.
func (c *Call) Answer(ctx context.Context) error {
	return c.decide(ctx, c.pickUp)
}

// pickUp returns the 200 to the first INVITE. mu is held.
func (c *Call) pickUp(invite *sip.Request) *sip.Response {
	res := response(invite, 200, "OK", c.tag)
	res.AppendHeader(&sip.ContactHeader{Address: c.contact})
	res.AppendHeader(sip.NewHeader("Content-Type", "application/sdp"))
	res.SetBody([]byte(c.describe(c.remote.answering(false), true)))
	c.answered = time.Now()
	c.ear.event(time.Now(), fmt.Sprintf("answered, audio goes to %v, %s", c.remote.media, c.remote.direction))
	return res
}

// takeTalk answers a ringing call on a NOTIFY of the event talk. Its 200 is sent only once. mu is held.
func (c *Call) takeTalk(r *sip.Request) *sip.Response {
	in := c.incoming
	if in == nil || !in.talks {
		return response(r, 489, "Bad Event", c.tag)
	}
	if !in.final {
		c.conclude(c.pickUp(in.invite))
	}
	return response(r, 200, "OK", c.tag)
}

// Reject refuses a call from [Line.Ringing] with a status such as 486, and waits for the ACK.
func (c *Call) Reject(ctx context.Context, status int) error {
	return c.decide(ctx, func(invite *sip.Request) *sip.Response {
		c.end(fmt.Sprint("rejected with ", status))
		return response(invite, status, "Rejected", c.tag)
	})
}

// decide sends a final response until it is acknowledged (RFC 3261 section 13.3.1.4). build runs with mu held.
func (c *Call) decide(ctx context.Context, build func(invite *sip.Request) *sip.Response) error {
	c.mu.Lock()
	in := c.incoming
	if in == nil || in.final || !c.over.IsZero() {
		c.mu.Unlock()
		return fmt.Errorf("answer or reject call %s: it does not ring", c.id)
	}
	c.conclude(build(in.invite))
	to, text := in.source, in.response
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, 64*t1)
	defer cancel()
	for interval := t1; ; interval = min(2*interval, t2) {
		select {
		case <-in.ack:
			return nil
		case <-time.After(interval):
			c.phone.send(to, text)
		case <-ctx.Done():
			return fmt.Errorf("wait for the ACK of call %s: %w", c.id, context.Cause(ctx))
		}
	}
}

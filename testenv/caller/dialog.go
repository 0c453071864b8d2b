package caller

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Refused is the final response of a node that did not take a request.
type Refused struct {
	Method string
	Status int
	Reason string
}

func (r *Refused) Error() string { return fmt.Sprintf("%s: %d %s", r.Method, r.Status, r.Reason) }

// acknowledgement is an ACK that is sent again whenever its response comes again.
type acknowledgement struct {
	cseq uint32
	to   netip.AddrPort
	text string
}

// maxKept is how many ACKs and answers a call keeps for repetitions.
const maxKept = 8

// open sends the first INVITE, again with credentials where they are asked for.
func (c *Call) open(ctx context.Context) error {
	c.mu.Lock()
	invite, to := c.invite(sendRecv), c.next
	c.mu.Unlock()
	for try := 0; ; try++ {
		res, err := c.phone.request(ctx, to, invite)
		if err != nil {
			c.cancel(invite, to)
			return err
		}
		if res.StatusCode < 300 {
			return c.accept(invite, res)
		}
		c.mu.Lock()
		c.refuseACK(invite, res)
		credentials, asked := authorize(invite, res, c.dial.User, c.dial.Password)
		if !asked || !mayAnswer(res, try) {
			c.mu.Unlock()
			return &Refused{"INVITE", res.StatusCode, res.Reason}
		}
		invite = c.invite(sendRecv)
		invite.AppendHeader(credentials)
		c.mu.Unlock()
	}
}

// cancel gives an INVITE up (RFC 3261 section 9.1). A node that misses it gets it again when it reports progress, and a BYE if it answers.
func (c *Call) cancel(invite *sip.Request, to netip.AddrPort) {
	c.mu.Lock()
	c.cancelled = invite
	c.mu.Unlock()
	r := sip.NewRequest(sip.CANCEL, invite.Recipient)
	for _, name := range []string{"Via", "From", "To", "Call-ID", "Max-Forwards", "Route"} {
		sip.CopyHeaders(name, invite, r)
	}
	r.AppendHeader(&sip.CSeqHeader{SeqNo: invite.CSeq().SeqNo, MethodName: sip.CANCEL})
	r.SetBody(nil)
	c.phone.sendUntilAnswered(to, r)
}

// invite is an INVITE, with an offer unless that is late. mu is held.
func (c *Call) invite(direction string) *sip.Request {
	r := c.newRequest(sip.INVITE)
	for _, h := range c.dial.Headers {
		if name, value, _ := strings.Cut(h, ": "); c.answered.IsZero() {
			r.AppendHeader(sip.NewHeader(name, value))
		}
	}
	c.addSessionTimer(r)
	if !c.phone.options.LateOffer || !c.answered.IsZero() {
		c.addDescription(r, direction)
	}
	return r
}

// addDescription makes our session description the body of a request. mu is held.
func (c *Call) addDescription(r *sip.Request, direction string) {
	r.AppendHeader(sip.NewHeader("Content-Type", "application/sdp"))
	r.SetBody([]byte(c.describe(direction, r.Method == sip.ACK)))
}

// describe is our session description; its version grows when it differs from the last
// (RFC 3264 section 8). mu is held.
func (c *Call) describe(direction string, answers bool) string {
	video := c.describeVideo(answers)
	if direction != c.direction || video != c.video {
		c.version++
		c.direction, c.video = direction, video
	}
	local := netip.AddrPortFrom(c.phone.local.Addr(), uint16(udpPort(c.media)))
	return c.forFax(describe(local, c.version, direction, c.Codec(), c.ownEvent())) + video
}

// accept takes the 2xx to an INVITE: the dialog is as it says.
func (c *Call) accept(invite *sip.Request, res *sip.Response) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.confirm(invite, res)
}

// confirm is accept with mu held.
func (c *Call) confirm(invite *sip.Request, res *sip.Response) error {
	r, err := c.understand(res.Body())
	if c.remoteTag == "" {
		c.recordRoute(res)
	}
	c.remoteTag, _ = res.To().Params.Get("tag")
	c.follow(res.Contact())
	ack := c.newRequest(sip.ACK) // of the dialog, to its target (RFC 3261 section 13.2.2.4)
	ack.CSeq().SeqNo = invite.CSeq().SeqNo
	if err == nil {
		c.remote = r
	}
	if len(invite.Body()) == 0 {
		c.addDescription(ack, r.answering(false))
	}
	c.acknowledge(acknowledgement{invite.CSeq().SeqNo, c.next, ack.String()})
	if err != nil {
		return err
	}
	if c.answered.IsZero() {
		c.answered = time.Now()
	}
	c.ear.event(time.Now(), fmt.Sprintf("answered by %v, audio goes to %v, %s", c.next, r.media, r.direction))
	return nil
}

// refuseACK acknowledges a refusal of an INVITE, in its transaction (RFC 3261 section
// 17.1.1.3). mu is held.
func (c *Call) refuseACK(invite *sip.Request, res *sip.Response) {
	ack := sip.NewRequest(sip.ACK, invite.Recipient)
	for _, name := range []string{"Via", "From", "Call-ID", "Max-Forwards", "Route"} {
		sip.CopyHeaders(name, invite, ack)
	}
	sip.CopyHeaders("To", res, ack)
	ack.AppendHeader(&sip.CSeqHeader{SeqNo: invite.CSeq().SeqNo, MethodName: sip.ACK})
	ack.SetBody(nil)
	c.acknowledge(acknowledgement{invite.CSeq().SeqNo, c.next, ack.String()})
}

// acknowledge sends an ACK, and keeps it. mu is held.
func (c *Call) acknowledge(a acknowledgement) {
	c.acks = append(c.acks, a)
	c.acks = c.acks[max(0, len(c.acks)-maxKept):]
	c.phone.send(a.to, a.text)
}

// cancelAgain takes a provisional response to an INVITE for which nobody waits.
func (c *Call) cancelAgain(res *sip.Response) {
	c.mu.Lock()
	invite, to := c.cancelled, c.next
	c.mu.Unlock()
	if invite != nil && invite.CSeq().SeqNo == res.CSeq().SeqNo {
		c.cancel(invite, to)
	}
}

// acknowledgeLate takes a final response to an INVITE for which nobody waits: a retransmission, or one that follows our CANCEL.
func (c *Call) acknowledgeLate(res *sip.Response) {
	c.mu.Lock()
	defer c.mu.Unlock()
	cseq := res.CSeq().SeqNo
	switch i := slices.IndexFunc(c.acks, func(a acknowledgement) bool { return a.cseq == cseq }); {
	case i >= 0:
		c.phone.send(c.acks[i].to, c.acks[i].text)
	case c.cancelled == nil || c.cancelled.CSeq().SeqNo != cseq:
	case res.StatusCode >= 300:
		c.refuseACK(c.cancelled, res)
	default: // the answer has crossed the CANCEL (RFC 3261 section 15)
		_ = c.confirm(c.cancelled, res) // its description is of no use any more
		c.phone.send(c.next, c.newRequest(sip.BYE).String())
	}
}

// HangUp sends a BYE and waits for the answer. The call has ended for us in any case.
func (c *Call) HangUp(ctx context.Context) error {
	c.mu.Lock()
	if !c.over.IsZero() {
		c.mu.Unlock()
		return nil
	}
	bye, to := c.newRequest(sip.BYE), c.next
	c.end("hung up")
	c.mu.Unlock()
	res, err := c.phone.request(ctx, to, bye)
	if err != nil || res.StatusCode < 300 {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if res.StatusCode == 481 && c.disowned { // the BYE has crossed a request of the node, and our 481 to that has ended the dialog first
		return nil
	}
	return &Refused{"BYE", res.StatusCode, res.Reason}
}

// Hold puts the node on hold: it need send no audio, and gets none (RFC 3264 section
// 8.4). Resume takes it back. A [*Refused] with 491 is for a request of the node that
// crossed ours: try again.
func (c *Call) Hold(ctx context.Context) error { return c.reinvite(ctx, true) }

// Resume ends Hold.
func (c *Call) Resume(ctx context.Context) error { return c.reinvite(ctx, false) }

func (c *Call) reinvite(ctx context.Context, hold bool) error {
	c.mu.Lock()
	if c.inviting || !c.over.IsZero() {
		c.mu.Unlock()
		return fmt.Errorf("hold or resume call %s: it has ended, or another change is under way", c.id)
	}
	direction := sendRecv
	if hold {
		direction = sendOnly
	}
	c.inviting = true
	invite, to := c.invite(direction), c.next
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.inviting = false
	}()
	res, err := c.phone.request(ctx, to, invite)
	switch {
	case err != nil:
		return err
	case res.StatusCode >= 300:
		c.mu.Lock()
		defer c.mu.Unlock()
		c.refuseACK(invite, res)
		return &Refused{"INVITE", res.StatusCode, res.Reason}
	}
	if err := c.accept(invite, res); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.held = hold
	return nil
}

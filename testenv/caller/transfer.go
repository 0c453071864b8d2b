package caller

import (
	"context"
	"fmt"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Transfer makes a blind transfer to a number (RFC 5589 section 6), and hangs up when the node reports success. After a [*Refused],
// whether of the REFER or by the target, the call continues.
func (c *Call) Transfer(ctx context.Context, number string) error { return c.refer(ctx, number, "") }

// TransferTo is Transfer with consultation (RFC 5589 section 7): the other parties of both calls are connected.
func (c *Call) TransferTo(ctx context.Context, other *Call) error {
	return c.refer(ctx, other.Peer(), "?Replaces="+url.QueryEscape(other.Replaces()))
}

// Replaces returns the value of the header by which the peer finds this call (RFC 3891).
func (c *Call) Replaces() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return fmt.Sprintf("%s;to-tag=%s;from-tag=%s", c.id, c.remoteTag, c.tag)
}

func (c *Call) refer(ctx context.Context, number, headers string) error {
	outcome := make(chan int, 1)
	_, err := c.phone.authorized(ctx, c.dial.User, c.dial.Password, func() (*sip.Request, netip.AddrPort) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.transfer = outcome
		r, target := c.newRequest(sip.REFER), uri(number, c.next)
		r.AppendHeader(sip.NewHeader("Refer-To", "<"+target.String()+headers+">"))
		return r, c.next
	})
	if err != nil {
		return err
	}
	var status int
	select {
	case status = <-outcome:
	case <-c.ended:
		if len(outcome) == 0 {
			reason, _ := c.Ended()
			return fmt.Errorf("transfer to %s: the call has ended without a result: %s", number, reason)
		}
		status = <-outcome
	case <-ctx.Done():
		return fmt.Errorf("transfer to %s: %w", number, context.Cause(ctx))
	}
	if status >= 300 {
		return &Refused{"REFER", status, "the transfer has failed"}
	}
	_ = c.HangUp(ctx) // the node's own BYE may cross it
	return nil
}

// takeProgress reads the status line in a transfer's NOTIFY (RFC 3515 section 2.4.5). mu is held.
func (c *Call) takeProgress(r *sip.Request) {
	var status int
	if _, err := fmt.Sscanf(string(r.Body()), "SIP/2.0 %d", &status); err != nil || !strings.HasPrefix(header(r, "Event"), "refer") {
		return
	}
	c.ear.event(time.Now(), fmt.Sprint("the transfer's status is ", status))
	if status < 200 {
		return
	}
	select {
	case c.transfer <- status:
	default: // nobody waits
	}
}

package caller

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/testenv/pcap"
)

// Habits are legal ways in which real phones differ. The zero value offers PCMU in its INVITE, and has no session timer.
type Habits struct {
	// LateOffer sends the first INVITE without SDP, and the answer in the ACK.
	LateOffer bool
	// Codec is the phone's only one: PCMU or PCMA.
	Codec pcap.Codec
	// EventType is the payload type at which the phone receives telephone events, also in its answers; 0: the node's.
	EventType uint8
	// NoEvents leaves telephone events out of its descriptions.
	NoEvents bool
	// T38 accepts a change to T.38; see Call.OfferFax.
	T38 bool
	// SessionRefresh is the interval of the UPDATEs that refresh the calls it has dialled (RFC 4028); 0: none.
	SessionRefresh time.Duration
}

// sessionExpires is the least interval that RFC 4028 allows. A refresh may come at any time within it.
const sessionExpires = "90;refresher=uac"

// Codec is that of the call's audio.
func (c *Call) Codec() pcap.Codec { return c.phone.options.Codec }

// ownEvent is the payload type of telephone events in our descriptions. mu is held.
func (c *Call) ownEvent() uint8 { return cmp.Or(c.phone.options.EventType, c.remoteEvent()) }

// addSessionTimer asks for the timer in an INVITE or an UPDATE.
func (c *Call) addSessionTimer(r *sip.Request) {
	if c.phone.options.SessionRefresh > 0 && c.incoming == nil {
		r.AppendHeader(sip.NewHeader("Supported", "timer"))
		r.AppendHeader(sip.NewHeader("Session-Expires", sessionExpires))
	}
}

// refreshSession returns when the call has ended. A node that does not know the dialog ends it (RFC 4028 section 10).
func (c *Call) refreshSession() error {
	interval := c.phone.options.SessionRefresh
	for tick := time.Tick(interval); ; {
		select {
		case <-c.ended:
			return nil
		case <-tick:
		}
		c.mu.Lock()
		update, to := c.newRequest(sip.UPDATE), c.next
		c.mu.Unlock()
		c.addSessionTimer(update)
		ctx, cancel := context.WithTimeout(c.phone.running, interval)
		res, err := c.phone.request(ctx, to, update)
		cancel()
		if err == nil && res.StatusCode == sip.StatusCallTransactionDoesNotExists {
			c.finish(fmt.Sprintf("its session refresh got %d from %v", res.StatusCode, to))
		}
	}
}

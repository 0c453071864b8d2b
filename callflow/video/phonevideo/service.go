package phonevideo

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/phone"
)

// turnTimeout is how long the answer to a re-INVITE waits to learn the call's room. After that, video follows in a re-INVITE of ours.
const turnTimeout = time.Second

// Service gives calls video. The zero value gives none.
type Service struct {
	// Pool returns nil while the node has no video.
	Pool func() *phone.Pool
}

// newPart returns nil if the node has no video, or the call has its part already.
func (s Service) newPart(c *call.Call) *part {
	if _, has := call.Find[*part](c); has || s.Pool == nil {
		return nil
	}
	pool := s.Pool()
	if pool == nil {
		return nil
	}
	p := &part{negotiation: negotiation{call: c, pool: pool, preferred: video.VP8}}
	c.Attach(p)
	return p
}

// Offered prepares a call for an offer with video. The goroutine that negotiates calls it.
func (s Service) Offered(c *call.Call) {
	switch p := s.newPart(c); {
	case p == nil:
	case c.Leg.Dialog() == nil: // the call has not begun, so this goroutine owns it
		member.Of(c).Options.Video = true
		p.allow(callsUser(c), c.Party.Customer)
	default:
		reviewed := make(chan struct{})
		c.Do(func() { p.review(); close(reviewed) })
		select {
		case <-reviewed:
		case <-c.Done():
		case <-c.Node.Clock.After(turnTimeout):
		}
	}
}

// callsUser reports whether a SIP user has dialled a colleague or a group.
func callsUser(c *call.Call) bool {
	to := c.Target.Forwarding
	return c.Party.User != "" && c.Target.ID == "" && to.Contact != "" && to.Number() == ""
}

// Codecs returns the names of the codecs that a caller has offered, or nil if its call has no video.
func Codecs(c *call.Call) (names []string) {
	if p, has := call.Find[*part](c); has {
		if s := p.state(); s.peer != nil && s.line.Direction != offeranswer.Inactive {
			for _, f := range s.line.Formats {
				names = append(names, f.Codec.String())
			}
		}
	}
	return names
}

// Offer makes an outbound call offer video with the result of Codecs. Call it before dialling.
func (s Service) Offer(c *call.Call, codecs []string) {
	line := offeranswer.NewVideoLine(codecs)
	if len(line.Formats) == 0 {
		return
	}
	if p := s.newPart(c); p != nil {
		member.Of(c).Options.Video = true
		p.line, p.firstOffer = &line, true
		p.allow(true, c.Payer.Customer)
	}
}

// Withdraw undoes Offer, and reports whether the last INVITE had video.
func Withdraw(c *call.Call) bool {
	p, has := call.Find[*part](c)
	return has && p.refused()
}

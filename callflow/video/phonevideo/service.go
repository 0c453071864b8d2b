package phonevideo

import (
	"sync"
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

// attaching keeps a call from getting two parts, when its dialog and its turn add video at the same time.
var attaching sync.Mutex

// newPart returns nil if the node has no video, or the call has its part already.
func (s Service) newPart(c *call.Call) *part {
	attaching.Lock()
	defer attaching.Unlock()
	if _, has := call.Find[*part](c); has || s.Pool == nil {
		return nil
	}
	pool := s.Pool()
	if pool == nil {
		return nil
	}
	p := &part{negotiation: negotiation{call: c, pool: pool, choice: choice{preferred: video.VP8}}}
	c.Attach(p)
	return p
}

// Offered prepares a call for an offer with video. The goroutine that negotiates calls it.
func (s Service) Offered(c *call.Call) {
	switch p := s.newPart(c); {
	case p == nil:
	case c.Leg.Dialog() == nil: // the call has not begun, so this goroutine owns it
		member.Of(c).Options.Video = true
		p.setTerms(terms{allowed: callsUser(c), bridged: callsUser(c), customer: c.Party.Customer})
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

func isBridged(c *call.Call) bool { return member.Of(c).Policy().TwoParty }

// mayAddVideo reports whether a party of a bridge is the SIP phone of one of the customer's users. Carriers, browsers and the calls of
// applications are offered no video.
func mayAddVideo(c *call.Call) bool {
	m, media := member.Of(c), c.Leg.Media()
	ownUser := c.Party.User != "" && c.Party.Customer == m.Room().CustomerID
	return ownUser && !m.Policy().AppControlled && !c.Peer().Internal && media != nil && !media.Agreed().Profile.ICE
}

// Follow prepares a call for the video that the other party of its bridge has turned on. Call it on the call's turn.
func (s Service) Follow(c *call.Call) {
	if isBridged(c) && mayAddVideo(c) && decodeWish(member.Of(c).Identity.Peer().Leg.Video).on() {
		s.newPart(c)
	}
}

// Unshared reports whether a party of a bridge has turned video off, or the two have no format in common. Call it on the call's turn.
func Unshared(c *call.Call) bool {
	p, has := call.Find[*part](c)
	if !has || member.Of(c).Identity.Peer().Leg.Video == "" {
		return false
	}
	s := p.state()
	return s.bridged && (!s.on() || s.common() == 0)
}

// Codecs returns the formats that a caller has offered, or nil if its call has no video. Outside a bridge they are bare names.
func Codecs(c *call.Call) (names []string) {
	p, has := call.Find[*part](c)
	if !has {
		return nil
	}
	switch s := p.state(); {
	case s.peer == nil:
	case s.bridged:
		return s.wish().formats.Encode()
	default:
		for _, f := range s.wish().formats {
			names = append(names, f.Codec.String())
		}
	}
	return names
}

// Offer makes an outbound call offer video with the result of Codecs. Call it before dialling.
func (s Service) Offer(c *call.Call, codecs []string) {
	formats := offeranswer.DecodeVideoFormats(codecs...)
	if len(formats) == 0 {
		return
	}
	if p := s.newPart(c); p != nil {
		member.Of(c).Options.Video = true
		p.choice.calling = true
		p.setTerms(terms{allowed: true, bridged: true, customer: c.Payer.Customer, partner: wish{formats: formats}})
	}
}

// Withdraw undoes Offer, and reports whether the last INVITE had video.
func Withdraw(c *call.Call) bool {
	p, has := call.Find[*part](c)
	return has && p.refused()
}

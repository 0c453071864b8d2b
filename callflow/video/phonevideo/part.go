package phonevideo

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

const (
	// reinviteTimeout leaves time for a phone that asks its user whether to accept video.
	reinviteTimeout = 30 * time.Second
	// infoInterval is the least time between two requests for a key frame by INFO.
	infoInterval = time.Second

	fastUpdate = `<?xml version="1.0" encoding="utf-8"?>` +
		`<media_control><vc_primitive><to_encoder><picture_fast_update/></to_encoder></vc_primitive></media_control>`
)

// part is the call.VideoPart of a phone. Its own fields belong to the call's turn.
type part struct {
	call.NopPart
	negotiation

	connected  *sfu.Peer // to the member
	traced     error
	outdated   bool // the phone has yet to be told that the stream has ended, or of another codec
	reinviting bool
	informing  bool
	infoWaits  bool
	informedAt time.Time
	saved      state
}

var _ call.VideoPart = (*part)(nil)

func (p *part) Handle(e call.Event) bool {
	switch e.(type) {
	case member.Joined, member.Changed, call.Tick:
		p.changed.Store(true)
	case call.Closing:
		p.setTerms(terms{})
	}
	return false
}

func (p *part) Ready() func() {
	switch {
	case p.changed.Swap(false):
		return p.review
	case p.needsKeyFrame.Swap(false):
		return p.requestKeyFrame
	}
	return nil
}

// review brings the video in line with the call's room.
func (p *part) review() {
	c, m := p.call, member.Of(p.call)
	if !c.Active() {
		return
	}
	m.Options.Video = true
	mayOffer := c.Answered() && !p.reinviting && !c.Leg.OnHold()
	p.outdated = p.setTerms(p.currentTerms()) || p.outdated
	if mayOffer {
		p.outdated = p.followOff() || p.outdated
	}
	s := p.state()
	p.announce(s)
	if !c.Answered() {
		return
	}
	p.connect(s)
	p.matchCodec(s)
	p.saveChanges(s)
	if mayOffer && (s.needsOffer || p.outdated) {
		p.reinvite()
	}
	if p.infoWaits {
		p.requestKeyFrame()
	}
}

// currentTerms keeps the last partner while a bridge has none, as in a failover or a transfer.
func (p *part) currentTerms() terms {
	c, m, before := p.call, member.Of(p.call), p.state().terms
	policy, peer := m.Policy(), m.Identity.Peer()
	t := terms{expected: policy.Video, bridged: isBridged(c), customer: c.Payer.Customer, recorded: m.State().Recording.On()}
	if t.bridged {
		t.proposes, t.partner, t.partnerID = mayAddVideo(c), before.partner, cmp.Or(peer.Participant, before.partnerID)
		if peer.Participant != "" {
			t.partner = decodeWish(peer.Leg.Video)
		}
	}
	betweenUsers := t.proposes && (before.allowed || peer.User != "" || t.partner.on())
	t.allowed = (policy.Video || betweenUsers) && (m.Joined() || m.Joining() && before.allowed)
	return t
}

// announce tells the other party of a bridge what the phone wants. A party that withholds its identity may be a user too.
func (p *part) announce(s state) {
	identity := &member.Of(p.call).Identity
	if !s.bridged {
		identity.SetVideo("")
	} else if s.allowed || s.proposes && identity.Peer().Withheld {
		identity.SetVideo(s.wish().encode())
	}
}

// connect gives the member the current peer.
func (p *part) connect(s state) {
	c := p.call
	if s.failure != nil && p.traced == nil {
		c.Step("video", call.Failed, s.failure.Error())
	}
	p.traced = s.failure
	if s.peer == p.connected {
		return
	}
	p.connected = s.peer
	if s.peer == nil {
		c.Step("video", call.OK, "ended")
	} else {
		c.Step("video", call.OK, fmt.Sprintf("%s, %s", s.agreed.Formats[0].Codec, s.agreed.Profile))
	}
	m := member.Of(c)
	m.Options.Audible = m.Options.Audible || s.bridged // Options.Video has no effect in a voice call
	m.SetVideo(s.peer)
}

// matchCodec moves a phone in a room to H.264 when it meets a source that has nothing else. It never moves back, so two phones cannot
// chase each other.
func (p *part) matchCodec(s state) {
	if s.peer == nil || s.bridged || s.preferred == video.H264 {
		return
	}
	if s.agreed.Formats.Has(video.VP8) && s.line.Formats.Has(video.H264) && s.peer.SourceLacks(video.VP8) {
		p.prefer(video.H264)
		p.outdated = true
	}
}

func (p *part) reinvite() {
	c := p.call
	p.reinviting, p.outdated = true, false
	c.Node.Tasks.Go("video re-INVITE", func() { // it ends with the dialog at the latest
		ctx, cancel := context.WithTimeout(context.Background(), reinviteTimeout)
		defer cancel()
		err := c.Leg.RenegotiateVideo(ctx)
		c.Do(func() {
			p.reinviting = false
			if err != nil {
				p.refused()
				c.Step("video", call.Failed, "re-INVITE: "+call.Readable(err.Error()))
			}
		})
	})
}

// requestKeyFrame may skip a request, because the forwarder repeats it until a key frame comes. For an opaque codec it does not.
func (p *part) requestKeyFrame() {
	c := p.call
	tooSoon := p.informing || c.Now().Sub(p.informedAt) < infoInterval
	p.infoWaits = tooSoon && p.state().preferred.Opaque()
	if tooSoon || !c.Active() {
		return
	}
	p.informing, p.informedAt = true, c.Now()
	c.Node.Tasks.Notify(func(ctx context.Context) {
		err := c.Leg.Dialog().Inform(ctx, leg.MediaControlType, []byte(fastUpdate))
		c.Do(func() {
			p.informing = false
			if err != nil {
				c.Log().Debug("key frame request failed", "error", err)
			}
		})
	})
}

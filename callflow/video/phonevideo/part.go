package phonevideo

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/media/offeranswer"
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
	informedAt time.Time
	saved      state
}

var _ call.VideoPart = (*part)(nil)

func (p *part) Handle(e call.Event) bool {
	switch e.(type) {
	case member.Joined, member.Changed, call.Tick:
		p.changed.Store(true)
	case call.Closing:
		p.allow(false, "")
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
	if p.allow(m.Policy().Video && (m.Joined() || m.Joining() && p.state().allowed), c.Payer.Customer) {
		p.outdated = true
	}
	if !c.Answered() {
		return
	}
	s := p.state()
	p.connect(s)
	p.matchCodec(s)
	p.saveChanges(s)
	missing := s.allowed && s.peer == nil && s.line != nil && s.line.Direction != offeranswer.Inactive
	if (missing || p.outdated) && !p.reinviting && !c.Leg.OnHold() {
		p.reinvite()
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
	member.Of(c).SetVideo(s.peer)
}

// matchCodec moves a phone to H.264 when it meets a source that has nothing else. It never moves back, so two phones cannot chase
// each other.
func (p *part) matchCodec(s state) {
	if s.peer != nil && s.preferred != video.H264 && s.agreed.Has(video.VP8) && s.line.Has(video.H264) && s.peer.SourceLacks(video.VP8) {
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

// requestKeyFrame may skip a request, because the forwarder repeats it until a key frame comes.
func (p *part) requestKeyFrame() {
	c := p.call
	if p.informing || c.Now().Sub(p.informedAt) < infoInterval || !c.Active() {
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

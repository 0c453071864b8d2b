package member

import (
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
)

// VideoChanged reports that Member.Video has changed, before the new peer is connected to the conference.
type VideoChanged struct{}

// Video returns the call's video, or nil.
func (m *Member) Video() *sfu.Peer { return m.audio.video }

// SetVideo makes a peer the call's video, which follows its audio from conference to conference. The caller closes the previous peer
// first. Set Options.Video before joining, or a caller whom an edge relays has to take its seat anew.
func (m *Member) SetVideo(p *sfu.Peer) {
	m.audio.video = p
	m.service.config.MeterVideo(m.call)
	m.call.Emit(VideoChanged{})
	if m.audio.mixed != nil {
		m.audio.mixed.SetVideo(p)
	} else if p != nil && m.Joined() && m.service.config.Host.Linked() {
		m.route.move(store.CauseMoved)
	}
}

package conference

import (
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
)

// recordVideo sends the conference's cameras and screens to a segment, or with nil to none. The lock is held.
func (b *Branch) recordVideo(s *recording.Segment) {
	var recorder sfu.Recorder
	if s != nil {
		recorder = videoRecorder{s.Video()}
		b.openVideo() // all senders may be at other nodes
		b.settleVideo()
	}
	if b.video != nil {
		b.video.SetRecorder(recorder)
	}
}

// rosterName returns a participant's name or number, or "" after it has left.
func (b *Branch) rosterName(participant string) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, v := range b.views {
		if m := v.roster.Member(store.ParticipantID(participant)); m != nil {
			return m.Caller
		}
	}
	return ""
}

type videoRecorder struct{ files *videofiles.Recorder }

func (r videoRecorder) StartTrack(s video.Source) sfu.RecordedTrack { return r.files.StartTrack(s) }

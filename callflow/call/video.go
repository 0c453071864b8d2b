package call

import "github.com/conclave-voice/conclave/callflow/leg"

// VideoPart is the part that negotiates a phone's video.
type VideoPart interface {
	Part
	leg.Video
}

var _ leg.VideoApplication = legEvents{}

func (c legEvents) Video(create bool) leg.Video {
	if attach := c.Node.InDialog.Video; create && attach != nil {
		attach(c.Call)
	}
	part, _ := Find[VideoPart](c.Call)
	return part
}

package phonevideo

import (
	"bytes"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/video"
)

// Saved is the part's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	VideoLine  *offeranswer.VideoLine `json:"VideoLine,omitempty"`
	VideoCodec video.Codec            `json:"VideoCodec,omitempty"`
	VideoOn    bool                   `json:"VideoOn,omitempty"`
	VideoKeys  []byte                 `json:"VideoKeys,omitempty"` // sealed
}

func (p *part) Save() any {
	s := p.state()
	return Saved{s.line, s.preferred, s.peer != nil, p.call.Node.Legs.Seal(s.keys)}
}

func (p *part) saveChanges(s state) {
	if s.line != p.saved.line || s.peer != p.saved.peer || !bytes.Equal(s.keys, p.saved.keys) {
		p.saved = s
		p.call.Failover.Save()
	}
}

// Restore gives a call that fails over its video, so that one re-INVITE moves it with the audio. The call must have its member.
func (s Service) Restore(c *call.Call, cp *call.Checkpoint) error {
	var from Saved
	if err := cp.Decode(&from); err != nil || from.VideoCodec == 0 {
		return err
	}
	p := s.newPart(c)
	if p == nil {
		return nil
	}
	member.Of(c).Options.Video = true
	p.line, p.preferred = from.VideoLine, from.VideoCodec
	p.allow(from.VideoOn, c.Payer.Customer)
	if from.VideoKeys != nil {
		var err error
		if p.keys, err = c.Node.Legs.Unseal(from.VideoKeys); err != nil {
			c.Log().Warn("video continues with new SRTP keys, which some phones reject", "reason", err)
		}
	}
	return nil
}

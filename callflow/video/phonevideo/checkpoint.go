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
	VideoLine   *offeranswer.VideoLine `json:"VideoLine,omitempty"`
	VideoCodec  video.Codec            `json:"VideoCodec,omitempty"`
	VideoOn     bool                   `json:"VideoOn,omitempty"`
	VideoKeys   []byte                 `json:"VideoKeys,omitempty"` // sealed
	VideoBridge *SavedBridge           `json:"VideoBridge,omitempty"`
}

// SavedBridge has what only a bridge uses. A node that does not know it continues with the formats of rooms, or without video.
type SavedBridge struct {
	Line    *offeranswer.VideoLine `json:"Line,omitempty"` // without formats
	Formats []string               `json:"Formats,omitempty"`
	Partner []string               `json:"Partner,omitempty"` // its format of the codec in use
	Round   int                    `json:"Round,omitempty"`
}

func (p *part) Save() any {
	s := p.state()
	saved := Saved{VideoOn: s.peer != nil, VideoKeys: p.call.Node.Legs.Seal(s.keys)}
	saved.setChoice(s.choice)
	return saved
}

func (s *Saved) setChoice(c choice) {
	s.VideoCodec = c.preferred
	if c.preferred.Opaque() {
		s.VideoCodec = video.VP8
	}
	if c.line != nil && len(c.line.Formats.ForRooms()) > 0 {
		s.VideoLine = withFormats(*c.line, c.line.Formats.ForRooms())
	}
	if !c.bridged || !c.allowed {
		return
	}
	s.VideoBridge = &SavedBridge{Formats: c.usable().Encode(), Round: c.round}
	if c.line != nil {
		s.VideoBridge.Line = withFormats(*c.line, nil)
	}
	if codec := c.common(); codec != 0 {
		s.VideoBridge.Partner = offeranswer.VideoFormats{c.partner.formats.Find(codec)}.Encode()
	}
}

func (s *Saved) choice() choice {
	c := choice{terms: terms{allowed: s.VideoOn, expected: s.VideoOn}, line: s.VideoLine, preferred: s.VideoCodec}
	if b := s.VideoBridge; b != nil {
		c.allowed, c.bridged, c.round, c.partner.formats = true, true, b.Round, offeranswer.DecodeVideoFormats(b.Partner...)
		if b.Line != nil {
			c.line = withFormats(*b.Line, offeranswer.DecodeVideoFormats(b.Formats...))
		}
		if !s.VideoOn { // a phone could reject the failover for video that it has not accepted yet
			c.partner = wish{}
		}
	}
	return c
}

func withFormats(line offeranswer.VideoLine, formats offeranswer.VideoFormats) *offeranswer.VideoLine {
	line.Formats = formats
	return &line
}

func (p *part) saveChanges(s state) {
	if s.line != p.saved.line || s.peer != p.saved.peer || s.round != p.saved.round || !bytes.Equal(s.keys, p.saved.keys) {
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
	p.choice = from.choice()
	p.choice.customer = c.Payer.Customer
	options := &member.Of(c).Options
	options.Video, options.Audible = true, options.Audible || from.VideoOn && p.choice.bridged
	p.announce(p.state())
	if from.VideoKeys != nil {
		var err error
		if p.keys, err = c.Node.Legs.Unseal(from.VideoKeys); err != nil {
			c.Log().Warn("video continues with new SRTP keys, which some phones reject", "reason", err)
		}
	}
	return nil
}

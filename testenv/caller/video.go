package caller

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"strconv"

	"github.com/pion/sdp/v3"
)

// VideoType is the payload type of VP8.
const VideoType = 96

// VideoFormat is an encoding with its parameters.
type VideoFormat struct {
	Name, Fmtp string
	Type       uint8
}

// describeVideo is the same on hold, so that only the node's own rules keep a held caller's video private. mu is held.
func (c *Call) describeVideo(answers bool) string {
	port, formats := c.dial.VideoPort, c.dial.VideoFormats
	switch {
	case formats == nil:
		formats = []VideoFormat{{Name: "VP8", Type: VideoType}}
	case answers && !c.remote.hasVideoLine:
		return ""
	case answers:
		port, formats = c.answerVideo()
		c.hadVideo = true
	}
	c.hadVideo = c.hadVideo || port != 0
	if !c.hadVideo {
		return ""
	}
	types, attributes := "", ""
	for _, f := range formats {
		types += fmt.Sprint(" ", f.Type)
		attributes += fmt.Sprintf("a=rtpmap:%d %s/90000\r\n", f.Type, f.Name)
		if f.Fmtp != "" {
			attributes += fmt.Sprintf("a=fmtp:%d %s\r\n", f.Type, f.Fmtp)
		}
	}
	return fmt.Sprintf("m=video %d RTP/AVP%s\r\n%sa=rtcp-fb:* nack pli\r\na=rtcp-mux\r\n", port, types, attributes)
}

// answerVideo picks the first of our formats that is offered. mu is held.
func (c *Call) answerVideo() (port int, formats []VideoFormat) {
	for _, own := range c.dial.VideoFormats {
		for _, offered := range c.remote.videoFormats {
			if offered.Name == own.Name && c.dial.VideoPort != 0 {
				own.Type, c.remote.videoFormats = offered.Type, []VideoFormat{offered}
				return c.dial.VideoPort, []VideoFormat{own}
			}
		}
	}
	c.remote.video, c.remote.videoFormats = netip.AddrPort{}, nil
	return 0, c.dial.VideoFormats
}

// readVideo expects video at the address of the audio.
func (r *remote) readVideo(d *sdp.SessionDescription) {
	for _, m := range d.MediaDescriptions {
		r.hasVideoLine = r.hasVideoLine || m.MediaName.Media == "video"
		if m.MediaName.Media != "video" || m.MediaName.Port.Value == 0 {
			continue
		}
		r.video = netip.AddrPortFrom(r.media.Addr(), uint16(m.MediaName.Port.Value))
		alone := sdp.SessionDescription{MediaDescriptions: []*sdp.MediaDescription{m}}
		for _, format := range m.MediaName.Formats {
			number, _ := strconv.ParseUint(format, 10, 7)
			if codec, err := alone.GetCodecForPayloadType(uint8(number)); err == nil {
				r.videoFormats = append(r.videoFormats, VideoFormat{codec.Name, codec.Fmtp, codec.PayloadType})
			}
		}
	}
}

// RemoteVideoFormat returns the agreed format as the node describes it, or the zero value.
func (c *Call) RemoteVideoFormat() VideoFormat {
	c.mu.Lock()
	defer c.mu.Unlock()
	return cmp.Or(c.remote.videoFormats...)
}

// AcceptVideo sets Dial.VideoPort and Dial.VideoFormats without a re-INVITE.
func (c *Call) AcceptVideo(port int, formats ...VideoFormat) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.dial.VideoPort, c.dial.VideoFormats = port, formats
}

// RemoteVideo returns where the node receives video, or the zero value. See Dial.VideoPort.
func (c *Call) RemoteVideo() netip.AddrPort {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.remote.video
}

// SetVideoPort changes Dial.VideoPort by a re-INVITE, which also ends a hold.
func (c *Call) SetVideoPort(ctx context.Context, port int) error {
	c.mu.Lock()
	c.dial.VideoPort = port
	c.mu.Unlock()
	return c.Resume(ctx)
}

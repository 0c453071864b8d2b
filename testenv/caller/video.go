package caller

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/pion/sdp/v3"
)

// VideoType is the payload type of VP8.
const VideoType = 96

// describeVideo is the same on hold, so that only the node's own rules keep a held caller's video private.
func describeVideo(port int) string {
	return fmt.Sprintf("m=video %d RTP/AVP %[2]d\r\na=rtpmap:%[2]d VP8/90000\r\na=rtcp-fb:* nack pli\r\na=rtcp-mux\r\n", port, VideoType)
}

// readVideo expects video at the address of the audio.
func (r *remote) readVideo(d *sdp.SessionDescription) {
	for _, m := range d.MediaDescriptions {
		if m.MediaName.Media == "video" && m.MediaName.Port.Value != 0 {
			r.video = netip.AddrPortFrom(r.media.Addr(), uint16(m.MediaName.Port.Value))
		}
	}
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
	c.version++
	c.mu.Unlock()
	return c.Resume(ctx)
}

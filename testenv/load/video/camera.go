package video

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/sdp/v3"

	"github.com/conclave-voice/conclave/testenv/load/rtc"
)

const (
	vp8Type                      = 96
	transportID, midID, ridID    = 3, 4, 10 // of header extensions
	maxPayload                   = 1160
	frameInterval, timestampStep = time.Second / FrameRate, 90000 / FrameRate
	// stampSize is that of the sending time, which follows each frame.
	stampSize = 8
)

// section describes a VP8 stream with the feedback that browsers offer.
func section(direction string) rtc.Media {
	return rtc.Media{Kind: "video", Formats: "96 97", Attributes: []string{direction, "rtcp-rsize", "rtpmap:96 VP8/90000",
		"rtcp-fb:96 nack", "rtcp-fb:96 nack pli", "rtcp-fb:96 transport-cc", "rtpmap:97 rtx/90000", "fmtp:97 apt=96",
		fmt.Sprintf("extmap:%d %s", transportID, sdp.TransportCCURI), fmt.Sprintf("extmap:%d %s", midID, sdp.SDESMidURI)}}
}

// sender is the sending side of an rtc.Conn.
type sender interface {
	SendRTP(*rtp.Packet)
	SendRTCP(...rtcp.Packet)
}

// camera sends a clip for each simulcast layer, in the first media section.
type camera struct {
	conn   sender
	layers []*layer
	number uint16 // transport-wide
	frame  []byte
}

type layer struct {
	position  // of the next frame
	rid       string
	packet    rtp.Packet
	pictureID uint16
	report    rtcp.SenderReport
}

func newCamera(conn sender, clips []*Clip) *camera {
	c := &camera{conn: conn}
	for i, clip := range clips {
		l := &layer{position: position{clip: clip}}
		l.packet.Header = rtp.Header{Version: 2, PayloadType: vp8Type, SSRC: rand.Uint32()}
		_ = l.packet.SetExtension(midID, []byte("0")) // fails only for an invalid id or size
		if len(clips) > 1 {
			l.rid = strconv.Itoa(i)
			_ = l.packet.SetExtension(ridID, []byte(l.rid))
		}
		c.layers = append(c.layers, l)
	}
	return c
}

func (c *camera) section() rtc.Media {
	m := section("sendonly")
	if len(c.layers) > 1 {
		m.Attributes = append(m.Attributes, fmt.Sprintf("extmap:%d %s", ridID, sdp.SDESRTPStreamIDURI))
	}
	for _, l := range c.layers {
		if l.rid == "" {
			m.Attributes = append(m.Attributes, fmt.Sprintf("ssrc:%d cname:load", l.packet.SSRC))
		} else {
			m.Attributes = append(m.Attributes, "rid:"+l.rid+" send")
		}
	}
	return m
}

// RTCP answers a key-frame request by rewinding the clip.
func (c *camera) RTCP(p rtcp.Packet) {
	if request, ok := p.(*rtcp.PictureLossIndication); ok {
		for _, l := range c.layers {
			if l.packet.SSRC == request.MediaSSRC {
				l.index = 0
			}
		}
	}
}

func (c *camera) tick(now time.Time) {
	for _, l := range c.layers {
		c.sendFrame(l, now)
		if l.pictureID%FrameRate == 0 {
			const secondsBeforeUnix = 2_208_988_800
			l.report.NTPTime = uint64(now.Unix()+secondsBeforeUnix)<<32 | uint64(now.Nanosecond())<<32/1e9
			l.report.SSRC, l.report.RTPTime = l.packet.SSRC, l.packet.Timestamp
			c.conn.SendRTCP(&l.report)
		}
	}
}

// sendFrame splits the next frame as browsers do: into equal parts, of which the last ones may be a byte longer.
func (c *camera) sendFrame(l *layer, now time.Time) {
	const extended, start, hasPictureID, longPictureID = 0x80, 0x10, 0x80, 0x8000 // RFC 7741 section 4.2
	c.frame = binary.BigEndian.AppendUint64(append(c.frame[:0], l.clip.frames[l.index]...), uint64(now.UnixNano()))
	l.index = (l.index + 1) % len(l.clip.frames)
	l.pictureID++
	p, rest, flags := &l.packet, c.frame, byte(extended|start)
	p.Timestamp += timestampStep
	for parts := (len(rest) + maxPayload - 1) / maxPayload; parts > 0; parts-- {
		size := len(rest) / parts
		p.Payload = binary.BigEndian.AppendUint16(append(p.Payload[:0], flags, hasPictureID), longPictureID|l.pictureID)
		p.Payload, p.Marker = append(p.Payload, rest[:size]...), parts == 1
		rest, flags = rest[size:], extended
		p.SequenceNumber++
		c.number++
		_ = p.SetExtension(transportID, binary.BigEndian.AppendUint16(nil, c.number))
		c.conn.SendRTP(p)
		l.report.PacketCount++
		l.report.OctetCount += uint32(len(p.Payload))
	}
}

// endpoint is the rtc.Handler of a video connection. Its camera may have no layers, and its viewer may get nothing.
type endpoint struct {
	*camera
	*viewer
}

func (e endpoint) Tick(now time.Time) {
	e.camera.tick(now)
	e.viewer.tick()
}

package crowd

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/caller"
)

const (
	pictureInterval = 100 * time.Millisecond
	// pictureGap without a picture ends a span of history.Call.Sees.
	pictureGap = 3 * pictureInterval
	rtpHeader  = 12
)

// keyFrame is the payload descriptor and the header of a VP8 key frame of 16 by 16 pixels (RFC 7741 section 4). Nodes read no further,
// so the sender's id follows in place of a picture.
var keyFrame = []byte{0x10, 0x10, 0, 0, 0x9d, 0x01, 0x2a, 16, 0, 16, 0}

// dial makes a caller's call, with video if its seat has that.
func (c *Crowd) dial(ctx context.Context, phone *caller.Phone, who *Caller) (*caller.Call, error) {
	s := who.seat
	d := caller.Dial{To: s.Target, Number: s.Number, From: who.Number(), Apart: true}
	if !s.Video {
		return phone.Call(ctx, d)
	}
	options, err := c.options.Phone(ctx, s.Site, s.Endpoint)
	if err != nil {
		return nil, err
	}
	conn, err := options.Listen(netip.AddrPortFrom(options.Address, 0))
	if err != nil {
		return nil, fmt.Errorf("open a socket for video: %w", err)
	}
	d.VideoPort = conn.LocalAddr().(*net.UDPAddr).Port
	call, err := phone.Call(ctx, d)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil || !c.closed.IsZero() {
		conn.Close()
	} else {
		c.parts.Go(func() error { return who.film(call, conn) })
	}
	return call, err
}

// film sends and receives pictures until the call ends.
func (c *Caller) film(call *caller.Call, conn *net.UDPConn) error {
	defer conn.Close()
	buffer := make([]byte, 1500)
	for n := uint32(0); !c.hasLeft() && c.crowd.ctx.Err() == nil; n++ {
		if to := call.RemoteVideo(); to.IsValid() {
			_, _ = conn.WriteToUDPAddrPort(picture(uint32(c.id), n), to) // a fault may have taken the route away
		}
		err := conn.SetReadDeadline(time.Now().Add(pictureInterval))
		for err == nil {
			var size int
			if size, err = conn.Read(buffer); size > rtpHeader && buffer[1]&0x7f == caller.VideoType {
				c.sees(senderOf(buffer[rtpHeader:size]), time.Now())
			}
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return fmt.Errorf("receive the video of call %d: %w", c.id, err)
		}
	}
	return nil
}

// picture returns the nth RTP packet of a caller.
func picture(id, n uint32) []byte {
	const version, marker, ticks = 0x80, 0x80, uint32(90_000 * pictureInterval / time.Second)
	b := binary.BigEndian.AppendUint16([]byte{version, marker | caller.VideoType}, uint16(n))
	b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, n*ticks), id)
	return binary.BigEndian.AppendUint32(append(b, keyFrame...), id)
}

// senderOf returns 0 for a payload that no caller has sent.
func senderOf(payload []byte) int {
	if id, is := bytes.CutPrefix(payload, keyFrame); is && len(id) == 4 {
		return int(binary.BigEndian.Uint32(id))
	}
	return 0
}

func (c *Caller) sees(who int, at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	seen := c.record.Sees
	if last := len(seen) - 1; last >= 0 && seen[last].Who == who && at.Sub(seen[last].To) < pictureGap {
		seen[last].To = at
	} else if len(seen) < maxSpans {
		c.record.Sees = append(seen, history.Span{Who: who, From: at, To: at})
	}
}

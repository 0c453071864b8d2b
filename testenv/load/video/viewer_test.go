package video

import (
	"bytes"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
)

// wire connects a camera to a viewer, through a fault.
type wire struct {
	endpoint
	passes func(*rtp.Packet) bool
}

func (w *wire) SendRTP(p *rtp.Packet) {
	if p = p.Clone(); w.passes(p) {
		w.RTP(p, time.Now())
	}
}

func (w *wire) SendRTCP(packets ...rtcp.Packet) { w.RTCP(packets[0]) }

func TestOnlyDecodablePicturesCount(t *testing.T) {
	const frames, second = 20, 2 * timestampStep
	clips := []*Clip{{}}
	for i := range frames {
		clips[0].frames = append(clips[0].frames, bytes.Repeat([]byte{byte(i)}, maxPayload*5/2))
	}
	// A fault in the second frame lasts until the viewer has asked for a key frame.
	const recovered = frames - (refreshTicks - 1)
	for name, c := range map[string]struct {
		passes   func(*rtp.Packet) bool
		pictures int
	}{
		"intact":      {func(*rtp.Packet) bool { return true }, frames},
		"lost packet": {func(p *rtp.Packet) bool { return p.SequenceNumber != 5 }, recovered},
		"lost frame":  {func(p *rtp.Packet) bool { return p.Timestamp != second }, recovered},
		"corrupted":   {func(p *rtp.Packet) bool { p.Payload[100]++; return true }, 0},
		"padding":     {func(p *rtp.Packet) bool { p.Payload = nil; return true }, 0},
	} {
		w, counts := &wire{passes: c.passes}, &counter{}
		w.endpoint = endpoint{newCamera(w, clips), newViewer(w, newCatalogue(clips), counts, nil)}
		for range frames {
			w.Tick(time.Now())
		}
		if got := counts.take(); got.Pictures != c.pictures || got.Packets != 3*c.pictures {
			t.Errorf("%s: %d pictures in %d packets, want %d of 3 packets each", name, got.Pictures, got.Packets, c.pictures)
		}
	}
}

package frame

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/video"
)

// vp8 returns packet n of a stream with 10 frames a second, two packets a frame and every third frame a key frame. A frame's last
// byte is its number as a digit.
func vp8(n int) video.Packet {
	p := video.Packet{Codec: video.VP8, Sequence: int64(n), Timestamp: uint32(n/2-2) * 9000, Marker: n%2 == 1, KeyFrame: n%6 == 0}
	switch {
	case p.KeyFrame:
		p.Payload = []byte("\x10\x00\x00\x00\x9d\x01\x2a\x40\x00\x30\x00")
	case p.Marker:
		p.Payload = []byte{0, 0, 0, byte('0' + n/2)}
	default:
		p.Payload = []byte{0x10, 1, 0, 0}
	}
	return p
}

func digits(frames []Frame) (s string) {
	for _, f := range frames {
		s += string(f.Data[len(f.Data)-1:])
	}
	return s
}

func TestReorderingAndLoss(t *testing.T) {
	for name, c := range map[string]struct {
		packets       []int
		atOnce, later string
		needsKeyFrame bool
	}{
		"reordered and duplicated": {[]int{0, 3, 3, 1, 5, 2, 1, 4}, "012", "", false},
		"a packet lost":            {[]int{0, 1, 2, 4, 5}, "0", "", true},
		"a frame lost":             {[]int{0, 1, 4, 5, 6, 7, 8, 9}, "0", "34", false},
		"no key frame at first":    {[]int{2, 3, 4, 5, 6, 7}, "3", "", false},
	} {
		var a Assembler
		atOnce := ""
		for _, n := range c.packets {
			a.Push(vp8(n), 0)
			atOnce += digits(a.Pop(0))
		}
		if later := digits(a.Pop(RepairTime)); atOnce != c.atOnce || later != c.later || a.NeedsKeyFrame() != c.needsKeyFrame {
			t.Errorf("%s: frames %q, later %q; needs a key frame: %v", name, atOnce, later, a.NeedsKeyFrame())
		}
	}
}

func TestLayerSwitchDropsTheUnfinishedFrame(t *testing.T) {
	var a Assembler
	for i, p := range []video.Packet{vp8(0), {}, vp8(1), vp8(2), vp8(6), vp8(7)} { // the empty one is padding
		p.Sequence = int64(i)
		a.Push(p, 0)
	}
	if got := digits(a.Pop(0)); got != "03" {
		t.Errorf("frames %q", got)
	}
}

func TestTimeFollowsArrivalDespiteDriftAndJumps(t *testing.T) {
	var a Assembler
	for n := range 20_000 {
		p, sent := vp8(n), time.Duration(n/2)*100100*time.Microsecond
		p.Timestamp += uint32(n/5000) << 30
		a.Push(p, sent+time.Duration(n/2%2)*40*time.Millisecond)
		for _, f := range a.Pop(sent) {
			if (f.At - sent).Abs() > 25*time.Millisecond {
				t.Fatalf("the frame of %v is shown at %v", sent, f.At)
			}
		}
	}
}

func TestMemoryIsBounded(t *testing.T) {
	for _, step := range []int64{1, 2} { // an endless frame; endless gaps
		var a Assembler
		p := vp8(0)
		for range 2 * maxWaiting {
			a.Push(p, 0)
			a.Pop(0)
			p.Sequence, p.KeyFrame, p.Payload = p.Sequence+step, false, make([]byte, video.MaxPayload)
		}
		if len(a.waiting) > maxWaiting || a.builder != nil {
			t.Errorf("step %d: %d packets wait; the frame is kept: %v", step, len(a.waiting), a.builder != nil)
		}
	}
}

func FuzzH264(f *testing.F) {
	f.Add([]byte("\x67\x42\xc0\x0a\xda\x11\xec\x04\x40\x00\x00\x03\x00\x40\x00\x00\x05\x03\xc4\x89\xa8"),
		[]byte("\x68\xce"), []byte("\x65\x88"))
	f.Add([]byte("\x78\x00\x01\x67\x00\x00\x00\x01\x68"), []byte("\x7c\x85\x00"), []byte("\x7c\x45"))
	f.Fuzz(func(t *testing.T, first, second, third []byte) {
		var a Assembler
		for i, payload := range [][]byte{first, second, third} {
			payload, key := video.Normalize(video.H264, payload)
			a.Push(video.Packet{Codec: video.H264, Sequence: int64(i), KeyFrame: key, Marker: i != 1, Payload: payload}, 0)
		}
		if frames := a.Pop(0); len(frames) > 0 && (!frames[0].Key || len(frames[0].SPS) < 4 || frames[0].Width <= 0) {
			t.Errorf("a file cannot begin with %+v", frames[0])
		}
	})
}

package recording

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/pion/rtp/codecs"

	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/store"
)

// clip is the packets of each frame of one second, at 10 frames a second. Only the first is a key frame.
type clip [][]video.Packet

func encode(t *testing.T, codec video.Codec, colour, size string) (c clip) {
	t.Helper()
	ffmpeg := func(output string) []byte {
		return []byte(tool(t, "ffmpeg", strings.Fields(fmt.Sprintf("-v error -f lavfi -i color=%s:%s:10:d=1 %s -", colour, size, output))...))
	}
	var frames [][]byte
	var payloader rtp.Payloader = &codecs.VP8Payloader{EnablePictureID: true}
	if codec == video.H264 {
		const delimiter = "\x00\x00\x00\x01\x09"
		payloader = &codecs.H264Payloader{}
		for _, unit := range bytes.Split(ffmpeg("-c:v libx264 -profile:v baseline -aud 1 -f h264"), []byte(delimiter))[1:] {
			frames = append(frames, unit[1:])
		}
	} else {
		for ivf := ffmpeg("-c:v libvpx -f ivf")[32:]; len(ivf) > 0; {
			end := 12 + binary.LittleEndian.Uint32(ivf)
			frames, ivf = append(frames, ivf[12:end]), ivf[end:]
		}
	}
	for _, f := range frames {
		var packets []video.Packet
		for _, payload := range payloader.Payload(50, f) {
			payload, key := video.Normalize(codec, payload)
			packets = append(packets, video.Packet{Codec: codec, Payload: payload, KeyFrame: key})
		}
		packets[len(packets)-1].Marker = true
		c = append(c, packets)
	}
	return c
}

// camera sends clips to a segment, whose audio advances with them.
type camera struct {
	*videofiles.Track
	take     *take
	sequence int64
	requests int // for key frames
}

func (k *take) camera(participant string) *camera {
	return &camera{Track: k.Video().StartTrack(video.Source{Participant: participant}), take: k}
}

func (c *camera) send(frames clip) *camera {
	for _, packets := range frames {
		for _, p := range packets {
			c.sequence++
			p.Sequence, p.Timestamp = c.sequence, uint32(c.take.ticks*video.ClockRate/50)
			if c.Write(p) {
				c.requests++
			}
		}
		c.take.play(5, 8000, nil)
	}
	return c
}

func (k *take) videos(row store.RecordingSegment) []videofiles.Entry {
	k.t.Helper()
	list, err := Videos(row, func(name string) (io.ReadSeekCloser, error) { return os.Open(filepath.Join(k.folder, name)) })
	if err != nil {
		k.t.Fatal(err)
	}
	return list
}

// colours decodes a file, and returns r, g or b for each frame.
func colours(t *testing.T, file string, options ...string) (s string) {
	t.Helper()
	output := strings.Fields("-v fatal -fps_mode passthrough -s 1x1 -pix_fmt rgb24 -f rawvideo -")
	for i, level := range []byte(tool(t, "ffmpeg", append(append(options, "-i", file), output...)...)) {
		if level > 200 {
			s += string("rgb"[i%3])
		}
	}
	return s
}

// A camera starts late, loses a frame, changes its size, and is off for 40 s.
func TestVideo(t *testing.T) {
	for _, codec := range []video.Codec{video.VP8, video.H264} {
		t.Run(codec.String(), func(t *testing.T) {
			red, blue := encode(t, codec, "red", "160x90"), encode(t, codec, "blue", "320x180")
			k := newStudio(t, nil).begin(store.FormatWAV, false)
			k.play(50, 8000, nil)
			c := k.camera("ann").send(red[:3])
			c.sequence++
			c.send(red[4:]).send(blue[:6]).End()
			k.play(2000, 8000, nil)
			k.camera("ann").send(red[:5])
			row := k.end(store.RecordingStopped)

			list := k.videos(row)
			if len(list) != 1 || list[0].Name != "ANN" || fmt.Sprint(list[0].Periods) != "[{1s 2.5s} {42.5s 43s}]" || row.Detail != "" {
				t.Fatalf("%+v, %+v", list, row)
			}
			file := filepath.Join(k.folder, list[0].File)
			if all, late := colours(t, file, "-xerror"), colours(t, file, "-ss", "41.7"); all != "rrrbbbbbbrrrrr" || late != "rrr" {
				t.Errorf("the frames are %s, and from 41.7 s on %s", all, late)
			}
			if want := sizeOf(t, file) + sizeOf(t, filepath.Join(k.folder, "mix.wav")); row.Octets != want {
				t.Errorf("%d bytes are counted, want %d", row.Octets, want)
			}
		})
	}
}

func sizeOf(t *testing.T, file string) int64 {
	t.Helper()
	info, err := os.Stat(file)
	if err != nil {
		t.Fatal(err)
	}
	return info.Size()
}

func TestVideoAsksForKeyFrames(t *testing.T) {
	red := encode(t, video.VP8, "red", "160x90")
	k := newStudio(t, nil).begin(store.FormatWAV, false)
	c := k.camera("ann").send(red)
	for range 25 {
		c.send(red[1:])
	}
	k.end(store.RecordingStopped)
	if c.requests != 2 {
		t.Errorf("%d requests in 23 s", c.requests)
	}
}

func TestVideoFilesAreBounded(t *testing.T) {
	key := encode(t, video.VP8, "red", "160x90")[:1]
	k := newStudio(t, nil).begin(store.FormatWAV, false)
	for i := range 260 {
		k.camera("ann").send(key).End()
		k.camera(fmt.Sprint(i)).send(key).End()
	}
	row := k.end(store.RecordingStopped)
	if list := k.videos(row); len(list) != 256 || len(list[0].Periods) != 100 || !strings.Contains(row.Detail, "first 256") {
		t.Errorf("%d files, the first with %d periods; %q", len(list), len(list[0].Periods), row.Detail)
	}
}

// A copy of the open files, whose last write is torn, is what a crash leaves.
func TestVideoAfterACrash(t *testing.T) {
	red := encode(t, video.VP8, "red", "160x90")
	s := newStudio(t, nil)
	k := s.begin(store.FormatWAV, false)
	k.camera("ann").send(red).send(red).End()
	eventually(t, "the index has the end", func() bool {
		k.play(50, 8000, nil)
		index, _ := os.ReadFile(filepath.Join(k.folder, videofiles.IndexFile))
		return bytes.Contains(index, []byte(`"end"`))
	})
	crashed := &take{t: t, folder: filepath.Join(s.config.Dir, "crashed")}
	file := filepath.Join(crashed.folder, "ann-camera.webm")
	if err := os.CopyFS(crashed.folder, os.DirFS(k.folder)); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(file, sizeOf(t, file)-3); err != nil {
		t.Fatal(err)
	}
	c, err := recoverSegment(s.recorder.root, "crashed")
	if err != nil || len(crashed.videos(c.Segment)) != 1 || c.Segment.Octets != sizeOf(t, file)+sizeOf(t, crashed.folder+"/mix.wav") {
		t.Errorf("%+v, %v", c, err)
	}
	if got := colours(t, file); got != strings.Repeat("r", 19) {
		t.Errorf("the frames are %s", got)
	}
}

type fillingDisk struct {
	disk
	left atomic.Uint64
}

func (d *fillingDisk) free() (uint64, error) { return d.left.Load(), nil }

func TestVideoStopsBeforeAudio(t *testing.T) {
	red := encode(t, video.VP8, "red", "160x90")
	s := newStudio(t, func(c *Config) { c.MinFree = 1 << 30 })
	d := &fillingDisk{disk: s.recorder.disk}
	d.left.Store(5 << 30)
	s.recorder.disk = d
	k := s.begin(store.FormatWAV, false)
	c := k.camera("ann").send(red)
	eventually(t, "video is written", func() bool { return k.Video().Size() > 0 })
	d.left.Store(3 << 30)
	c.send(red)
	eventually(t, "video has stopped", func() bool { return s.recorder.Stats().Failures == 1 })
	k.play(500, 8000, nil)
	row := k.end(store.RecordingStopped)
	if row.Reason != store.RecordingStopped || row.Length != 12*time.Second || !strings.Contains(row.Detail, "video must leave 4096 MiB") {
		t.Errorf("%+v", row)
	}
	if list := k.videos(row); len(list) != 1 || list[0].Periods[0].End == 0 || list[0].Periods[0].End > 2*time.Second {
		t.Errorf("%+v", list)
	}
}

func TestSegmentWithoutVideoNeedsNoIndex(t *testing.T) {
	k := newStudio(t, nil).begin(store.FormatWAV, false)
	k.camera("ann").End()
	k.play(10, 8000, nil)
	if list := k.videos(k.end(store.RecordingStopped)); len(list) != 0 {
		t.Errorf("%+v", list)
	}
}

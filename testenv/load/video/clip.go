package video

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os/exec"
	"strings"
)

// FrameRate is that of all cameras.
const FrameRate = 30

const clipSeconds = 10

// Clip is a VP8 recording whose first frame is its only key frame.
type Clip struct {
	height, bitrate int
	frames          [][]byte
}

// Record has ffmpeg encode a moving test picture at a constant bitrate, in bit/s.
func Record(ctx context.Context, height, bitrate int) (*Clip, error) {
	args := fmt.Sprintf("-v error -f lavfi -i testsrc2=size=%dx%d:rate=%d -t %d -c:v libvpx -deadline realtime -cpu-used -8 "+
		"-lag-in-frames 0 -g 9999 -keyint_min 9999 -b:v %[5]d -minrate %[5]d -maxrate %[5]d -bufsize %[5]d -f ivf -",
		height*16/9, height, FrameRate, clipSeconds, bitrate)
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, "ffmpeg", strings.Fields(args)...)
	cmd.Stderr = &stderr
	ivf, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("encode VP8 with ffmpeg: %w: %s", err, &stderr)
	}
	const fileHeader, frameHeader = 32, 12
	c := &Clip{height: height, bitrate: bitrate}
	for at := fileHeader; at+frameHeader < len(ivf); {
		end := min(at+frameHeader+int(binary.LittleEndian.Uint32(ivf[at:])), len(ivf))
		c.frames, at = append(c.frames, ivf[at+frameHeader:end]), end
	}
	if len(c.frames) != clipSeconds*FrameRate {
		return nil, fmt.Errorf("encode VP8 with ffmpeg: got %d frames instead of %d", len(c.frames), clipSeconds*FrameRate)
	}
	return c, nil
}

// position names a frame of a clip.
type position struct {
	clip  *Clip
	index int
}

// catalogue finds frames by their checksum.
type catalogue map[uint32]position

func newCatalogue(clips []*Clip) catalogue {
	all := catalogue{}
	for _, c := range clips {
		for i, frame := range c.frames {
			all[crc32.ChecksumIEEE(frame)] = position{c, i}
		}
	}
	return all
}

func (c catalogue) find(frame []byte) (position, bool) {
	p, found := c[crc32.ChecksumIEEE(frame)]
	return p, found
}

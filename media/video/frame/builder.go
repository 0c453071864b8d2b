package frame

import (
	"encoding/binary"
	"errors"

	"github.com/bluenviron/mediacommon/v2/pkg/codecs/h264"
	"github.com/pion/rtp"
	"github.com/pion/rtp/codecs"

	"github.com/conclave-voice/conclave/media/video"
)

var (
	errMalformed = errors.New("malformed or oversized frame")
	errNoPicture = errors.New("parameter sets without a picture")
)

// builder joins consecutive payloads into frames.
type builder struct {
	codec        video.Codec
	depacketizer rtp.Depacketizer
	data         []byte
	received     int  // bytes, including those that the depacketizer holds back
	open         bool // a payload was added since finish
}

func newBuilder(c video.Codec) *builder {
	if c == video.H264 {
		return &builder{codec: c, depacketizer: &codecs.H264Packet{IsAVC: true}}
	}
	return &builder{codec: c, depacketizer: &codecs.VP8Packet{}}
}

func (b *builder) add(payload []byte) error {
	b.received += len(payload)
	if b.received > maxSize {
		return errMalformed
	}
	data, err := b.depacketizer.Unmarshal(payload)
	b.data, b.open = append(b.data, data...), true
	return err
}

// maxPreamble is the most bytes of parameter sets that wait for their picture.
const maxPreamble = 4 << 10

// finish returns the frame. After errNoPicture the data stays, as the beginning of the next one.
func (b *builder) finish() (Frame, error) {
	f, describe := Frame{Codec: b.codec, Data: b.data}, describeVP8
	if b.codec == video.H264 {
		describe = describeH264
	}
	err := describe(&f)
	b.open = false
	if err != errNoPicture || len(b.data) > maxPreamble {
		*b = *newBuilder(b.codec)
	}
	if f.Key && (f.Width <= 0 || f.Height <= 0) {
		err = errMalformed
	}
	return f, err
}

// describeVP8 reads the frame header (RFC 6386 section 9.1).
func describeVP8(f *Frame) error {
	const interFrame, startCode, sizeBits = 0x01, "\x9d\x01\x2a", 0x3fff
	if len(f.Data) >= 3 && f.Data[0]&interFrame != 0 {
		return nil
	}
	if len(f.Data) < 10 || string(f.Data[3:6]) != startCode {
		return errMalformed
	}
	f.Key = true
	f.Width, f.Height = int(binary.LittleEndian.Uint16(f.Data[6:])&sizeBits), int(binary.LittleEndian.Uint16(f.Data[8:])&sizeBits)
	return nil
}

// describeH264 counts an IDR picture as a key frame only with its parameter sets, because a player may seek to it.
func describeH264(f *Frame) error {
	var units [32][]byte // the last of each type
	for rest := f.Data; len(rest) > 0; {
		end := 4 + binary.BigEndian.Uint32(rest) // the depacketizer wrote the lengths
		if unit := rest[4:end]; len(unit) > 0 {
			units[unit[0]&0x1f] = unit
		}
		rest = rest[end:]
	}
	idr, sps, pps := units[h264.NALUTypeIDR], units[h264.NALUTypeSPS], units[h264.NALUTypePPS]
	switch {
	case idr == nil && units[h264.NALUTypeNonIDR] == nil:
		return errNoPicture
	case idr == nil || sps == nil || pps == nil:
		return nil
	}
	var parsed h264.SPS
	if len(sps)+len(pps) > maxPreamble || parsed.Unmarshal(sps) != nil {
		return errMalformed
	}
	f.Key, f.Width, f.Height, f.SPS, f.PPS = true, parsed.Width(), parsed.Height(), sps, pps
	return nil
}

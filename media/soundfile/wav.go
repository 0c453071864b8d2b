package soundfile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/conclave-voice/conclave/media/codec/g711"
)

// The WAVE format tags that can be read.
const (
	wavePCM        = 1
	waveFloat      = 3
	waveALaw       = 6
	waveMuLaw      = 7
	waveMP3        = 0x55
	waveExtensible = 0xFFFE // the tag is in the sub-format
)

// otherTags are further formats that telephony and dictation software writes.
var otherTags = map[uint16]string{0x02: "ADPCM", 0x11: "ADPCM", 0x31: "GSM 6.10", 0x40: "G.721", 0x64: "G.726", 0x85: "G.729", 0x22: "TrueSpeech"}

// ofPipe is the smallest data length that means "unknown".
const ofPipe = 0x7FFF_0000

// openWAV reads a RIFF WAVE file. Chunks other than "fmt " and "data" are
// passed over. Programs that write to a pipe leave the length of the data at 0
// or near its greatest value: the data then ends where the file does.
func openWAV(content []byte) (*File, error) {
	var format []byte
	for rest := content[12:]; len(rest) >= 8; {
		name, length := string(rest[:4]), uint64(binary.LittleEndian.Uint32(rest[4:]))
		rest = rest[8:]
		if name == "data" {
			return openWAVData(format, rest, length)
		}
		if length > uint64(len(rest)) {
			return nil, fmt.Errorf("is truncated inside its %q chunk: copy it again", name)
		}
		chunk := rest[:length]
		if name == "fmt " {
			format = chunk
		}
		rest = rest[min(length+length%2, uint64(len(rest))):] // chunks are padded to even length
	}
	return nil, errors.New("is truncated before its audio data: copy it again")
}

// openWAVData reads the data chunk at the start of rest; length is its declared size.
func openWAVData(format, rest []byte, length uint64) (*File, error) {
	if len(format) < 16 {
		return nil, errors.New("has no format chunk before its audio data: it is damaged")
	}
	tag := binary.LittleEndian.Uint16(format)
	if tag == waveExtensible && len(format) >= 26 {
		tag = binary.LittleEndian.Uint16(format[24:])
	}
	bits := int(binary.LittleEndian.Uint16(format[14:]))
	channels, rate := int(binary.LittleEndian.Uint16(format[2:])), int(binary.LittleEndian.Uint32(format[4:]))
	if err := checkFormat(rate, channels); err != nil {
		return nil, err
	}
	data, short := rest, false
	switch {
	case length == 0 || length >= ofPipe:
	case length > uint64(len(rest)):
		short = true
	default:
		data = rest[:length]
	}
	if tag == waveMP3 {
		return openMP3(data)
	}
	e, err := waveEncoding(tag, bits)
	if err != nil {
		return nil, err
	}
	f := uncompressed(data, e, rate, channels)
	if short {
		f.wanted = lasting(int(length)/e.size/channels, rate)
	}
	return f, nil
}

func waveEncoding(tag uint16, bits int) (encoding, error) {
	switch {
	case tag == wavePCM && bits == 8: // the only unsigned format
		return encoding{1, func(b []byte) float32 { return float32(int(b[0])-128) * 256 }}, nil
	case tag == wavePCM && bits == 16:
		return pcm16(binary.LittleEndian), nil
	case tag == wavePCM && bits == 24:
		return encoding{3, func(b []byte) float32 { return pcm24(b[2], b[1], b[0]) }}, nil
	case tag == wavePCM && bits == 32:
		return pcm32(binary.LittleEndian), nil
	case tag == waveFloat && bits == 32:
		return float32s(binary.LittleEndian), nil
	case tag == waveFloat && bits == 64:
		return encoding{8, func(b []byte) float32 { return whole(math.Float64frombits(binary.LittleEndian.Uint64(b))) }}, nil
	case tag == waveALaw && bits == 8:
		return companded(g711.ALaw()), nil
	case tag == waveMuLaw && bits == 8:
		return companded(g711.MuLaw()), nil
	}
	kind, known := otherTags[tag]
	if !known {
		kind = fmt.Sprintf("format %#x with %d bits", tag, bits)
	}
	return encoding{}, fmt.Errorf("is a WAV file with %s, which cannot be read: save it as PCM with 16 bits", kind)
}

// WAV is a file of mu-law or, if pcm says so, of 16-bit PCM, in one channel.
func WAV(samples []int16, rate int, pcm bool) []byte {
	tag, size := uint16(waveMuLaw), 1
	if pcm {
		tag, size = wavePCM, 2
	}
	data := make([]byte, len(samples), len(samples)*size+1)
	if pcm {
		data = data[:0]
		for _, v := range samples {
			data = binary.LittleEndian.AppendUint16(data, uint16(v))
		}
	} else {
		_, _ = g711.MuLaw().Encode(data, samples) // it fails only where the destination is shorter
	}
	length := len(data)
	if length%2 == 1 {
		data = append(data, 0)
	}
	le16, le32 := binary.LittleEndian.AppendUint16, binary.LittleEndian.AppendUint32
	b := make([]byte, 0, 44+len(data))
	b = append(le32(append(b, "RIFF"...), uint32(36+len(data))), "WAVEfmt "...)
	b = le16(le16(le32(b, 16), tag), 1)
	b = le16(le16(le32(le32(b, uint32(rate)), uint32(rate*size)), uint16(size)), uint16(8*size))
	return append(le32(append(b, "data"...), uint32(length)), data...)
}

package soundfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/hajimehoshi/go-mp3"
)

// header is the first word of an MPEG audio frame (ISO/IEC 11172-3 section 2.4.1.3).
type header uint32

// isFrame reports whether h can begin a frame: it has the sync word, and no reserved value.
func (h header) isFrame() bool {
	return h>>21 == 0x7FF && h>>19&3 != 1 && h>>17&3 != 0 && h>>12&15 != 15 && h>>10&3 != 3
}

// layer3, mpeg1 and mpeg25 classify the frame.
func (h header) layer3() bool { return h>>17&3 == 1 }
func (h header) mpeg1() bool  { return h>>19&3 == 3 }
func (h header) mpeg25() bool { return h>>19&3 == 0 }

// lostAtBegin bounds the junk before the first frame.
const lostAtBegin = 8 << 10

// firstFrame returns the offset of the first MPEG frame that a matching one follows, or -1.
func firstFrame(content []byte) int {
	for at := 0; at+4 <= min(len(content), lostAtBegin); at++ {
		h := header(binary.BigEndian.Uint32(content[at:]))
		if !h.isFrame() {
			continue
		}
		if !h.layer3() && at == 0 {
			return at
		}
		next := at + h.size()
		if h.size() > 0 && (next+4 > len(content) || header(binary.BigEndian.Uint32(content[next:])).isFrame()) {
			return at
		}
	}
	return -1
}

// rate is the sampling rate of the frame.
func (h header) rate() int {
	return [3]int{44100, 48000, 32000}[h>>10&3] / [4]int{4, 1, 2, 1}[h>>19&3]
}

// samples is how many each channel has in a frame of layer III.
func (h header) samples() int {
	if h.mpeg1() {
		return 1152
	}
	return 576
}

// size is how many octets the frame has, if it is of layer III; that of others is not needed.
func (h header) size() int {
	if !h.layer3() {
		return 0
	}
	kilobits := [16]int{0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160}
	if h.mpeg1() {
		kilobits = [16]int{0, 32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320}
	}
	return h.samples()/8*1000*kilobits[h>>12&15]/h.rate() + int(h>>9&1)
}

func isMP3(content []byte) bool { return firstFrame(content) >= 0 }

// openMP3 reads the frame headers of MPEG audio, layer III.
func openMP3(content []byte) (*File, error) {
	at := firstFrame(content)
	if at < 0 {
		return nil, errors.New("has no MP3 in it: it is damaged")
	}
	content = content[at:]
	h := header(binary.BigEndian.Uint32(content))
	switch {
	case !h.layer3():
		return nil, errors.New("is MPEG audio of layer I or II, which cannot be read: save it as WAV or MP3")
	case h.mpeg25():
		return nil, errors.New("is an MP3 file at 8, 11 or 12 kHz, which cannot be read: save it at 16 kHz or more, or as WAV")
	}
	f := &File{rate: h.rate(), channels: 2, frames: countSamples(content), compressed: true} // the decoder always outputs stereo
	f.pieces = func(take func([]float32)) error { return decodeMP3(content, f.frames, take) }
	return f, nil
}

// countSamples adds up the frames, and skips damaged parts as the decoder does.
func countSamples(content []byte) (samples int) {
	for at := 0; at+4 <= len(content); {
		if h := header(binary.BigEndian.Uint32(content[at:])); h.isFrame() && h.size() > 0 {
			samples, at = samples+h.samples(), at+h.size()
		} else {
			at++
		}
	}
	return samples
}

// decodeMP3 decodes so many samples of each channel at most. The readable part of a damaged file is taken, as players do.
func decodeMP3(content []byte, samples int, take func([]float32)) (err error) {
	damaged := func(cause any) error { return fmt.Errorf("is a damaged MP3 file (%v): save it again", cause) }
	defer func() {
		if p := recover(); p != nil { // the decoder panics at some damaged files
			err = damaged(p)
		}
	}()
	d, err := mp3.NewDecoder(struct{ io.Reader }{bytes.NewReader(content)}) // without Seek, the decoder does not read the file twice
	if err != nil {
		return damaged(err)
	}
	const frameSize = 4
	from, e := io.LimitReader(d, int64(samples)*frameSize), pcm16(binary.LittleEndian)
	raw, piece := make([]byte, pieceFrames*frameSize), make([]float32, 2*pieceFrames)
	for total := 0; ; {
		n, err := io.ReadFull(from, raw)
		take(e.decode(piece, raw[:n-n%frameSize]))
		if total += n; err != nil && total == 0 {
			return damaged(err)
		} else if err != nil {
			return nil
		}
	}
}

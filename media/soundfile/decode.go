package soundfile

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"path"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/media/codec/g711"
)

// Sound is a file's decoded mono audio.
type Sound struct {
	Rate    int       // in Hz
	Samples []float32 // in units of 16-bit PCM: full scale is 32768
	// Wanted is the length that the header declares, if the file is truncated.
	Wanted time.Duration
}

// The accepted sample rates. No real sound file has others.
const (
	lowestRate  = 4000
	highestRate = 384_000
)

// maxChannels is enough for any file of speech or music.
const maxChannels = 32

// Duration is how long the sound is.
func (s Sound) Duration() time.Duration { return lasting(len(s.Samples), s.Rate) }

func lasting(samples, rate int) time.Duration {
	return time.Duration(float64(samples) / float64(rate) * float64(time.Second))
}

// PCM is the sound in 16 bits.
func (s Sound) PCM() []int16 {
	pcm := make([]int16, len(s.Samples))
	for i, v := range s.Samples {
		pcm[i] = int16(math.Round(float64(max(math.MinInt16, min(math.MaxInt16, v)))))
	}
	return pcm
}

// Decode reads a file at its own sampling rate. name matters for bare G.711 and G.729 only. longest bounds the sound, and the cost of a
// wrong file; 0 is no bound. The error completes "the file ...".
func Decode(name string, content []byte, longest time.Duration) (Sound, error) {
	f, err := Open(name, content, longest)
	if err != nil {
		return Sound{}, err
	}
	return f.Decode(f.rate, false)
}

// File is a sound file of which only the headers have been read.
type File struct {
	rate, channels int
	frames         int // samples of each channel; of a damaged MP3 file fewer may be readable
	wanted         time.Duration
	compressed     bool
	// pieces decodes the file from its beginning. It passes the samples on with their channels interleaved.
	pieces func(take func([]float32)) error
}

// Open reads the headers of a file, and refuses one that is too long before any of it is decoded. The arguments are those of [Decode].
func Open(name string, content []byte, longest time.Duration) (*File, error) {
	f, err := open(name, withoutTag(content))
	switch {
	case err != nil:
		return nil, err
	case f.frames == 0:
		return nil, errNoSound
	case longest > 0 && f.Duration() > longest+padding:
		return nil, &TooLongError{Longest: longest, Length: f.Duration()}
	}
	return f, nil
}

// padding allows for the audio that encoders add to a sound cut to the limit.
const padding = 250 * time.Millisecond

var errNoSound = errors.New("holds no sound")

// Duration is the length of the sound.
func (f *File) Duration() time.Duration { return lasting(f.frames, f.rate) }

// Cheap reports whether decoding is fast and uses only this package's code: the file is short and uncompressed, and has a usual rate.
func (f *File) Cheap() bool {
	return !f.compressed && UsualRate(f.rate) && f.frames*f.channels <= 256<<10
}

// Decode returns the sound at a rate; see [Sound.At] for loop. It works in pieces, and so needs memory for its result only.
func (f *File) Decode(rate int, loop bool) (Sound, error) {
	sound, opposed, err := f.decode(rate, loop, false)
	if opposed {
		sound, _, err = f.decode(rate, loop, true)
	}
	if err == nil && len(sound.Samples) == 0 {
		err = errNoSound
	}
	return sound, err
}

// decode mixes the channels, or takes the first alone. opposed says that the mix has lost much of the sound.
func (f *File) decode(rate int, loop, firstAlone bool) (s Sound, opposed bool, err error) {
	mix := downmix{channels: f.channels, firstAlone: firstAlone}
	r := newResampler(f.rate, rate, f.frames, loop)
	if err := f.pieces(func(piece []float32) { r.write(mix.mono(piece)) }); err != nil {
		return Sound{}, false, err
	}
	return Sound{Rate: rate, Samples: r.finish(), Wanted: f.wanted}, mix.opposed(), nil
}

// TooLongError means that a file's sound exceeds the length limit.
type TooLongError struct{ Longest, Length time.Duration }

func (e *TooLongError) Error() string {
	return fmt.Sprintf("is longer than %v: shorten it; it lasts %v", e.Longest, e.Length.Round(100*time.Millisecond))
}

func open(name string, content []byte) (*File, error) {
	has := func(at int, mark string) bool {
		return len(content) >= at+len(mark) && string(content[at:at+len(mark)]) == mark
	}
	switch {
	case len(content) == 0:
		return nil, errors.New("is empty")
	case (has(0, "RIFF") || has(0, "RF64")) && has(8, "WAVE"):
		return openWAV(content)
	case has(0, ".snd"):
		return openAU(content)
	}
	switch strings.ToLower(path.Ext(name)) {
	case ".ul", ".ulaw", ".ulw", ".mulaw", ".pcmu", ".u":
		return uncompressed(content, companded(g711.MuLaw()), 8000, 1), nil
	case ".al", ".alaw", ".alw", ".pcma":
		return uncompressed(content, companded(g711.ALaw()), 8000, 1), nil
	case ".g729":
		return openG729(content)
	}
	if isMP3(content) {
		return openMP3(content)
	}
	for _, k := range others {
		if has(k.at, k.mark) {
			return nil, fmt.Errorf("is %s by its content, which cannot be read: save it as WAV or MP3", k.kind)
		}
	}
	return nil, errors.New("is not a sound file, judging by its content: save it as WAV or MP3")
}

// others are unsupported formats that users often try.
var others = []struct {
	at         int
	mark, kind string
}{
	{0, "OggS", "an Ogg file (Vorbis or Opus)"}, {0, "fLaC", "a FLAC file"}, {4, "ftyp", "an M4A or MP4 file (AAC)"},
	{8, "AIF", "an AIFF file"}, {0, "#!AMR", "an AMR file"}, {0, "\x30\x26\xb2\x75", "a WMA file"}, {0, "\x1aE\xdf\xa3", "a WebM or Matroska file"},
	{0, "caff", "a CAF file"}, {0, "PK\x03\x04", "a ZIP file"}, {0, "<!", "a web page"}, {0, "<html", "a web page"}, {0, "%PDF", "a PDF file"}, {0, "MThd", "a MIDI file"},
}

// withoutTag leaves out the ID3 tag that programs for music put in front of any file.
func withoutTag(content []byte) []byte {
	for len(content) >= 10 && bytes.HasPrefix(content, []byte("ID3")) {
		size := 10 + (int(content[6]&0x7f)<<21 | int(content[7]&0x7f)<<14 | int(content[8]&0x7f)<<7 | int(content[9]&0x7f))
		if content[5]&0x10 != 0 {
			size += 10 // a footer
		}
		content = content[min(size, len(content)):]
	}
	return content
}

// checkFormat refuses implausible rates and channel counts.
func checkFormat(rate, channels int) error {
	switch {
	case channels < 1 || channels > maxChannels:
		return fmt.Errorf("says that it has %d channels: it is damaged", channels)
	case rate < lowestRate || rate > highestRate:
		return fmt.Errorf("says that its sampling rate is %d Hz: it is damaged, or not audio", rate)
	}
	return nil
}

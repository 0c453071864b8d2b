package soundfile

import (
	"context"
	"encoding/binary"
	"io"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/isolate"
)

// Conversion specifies how a customer's file is prepared for playback.
type Conversion struct {
	Name    string        // of the file; it matters for bare G.711 and G.729 only
	Longest time.Duration // a longer sound is refused
	Rate    int           // of the result
	Loop    bool          // the sound is played again and again
	Trim    bool          // cut the silence at both ends
	Level   float64       // in dBFS; 0 leaves the level as it is
}

// Converted is the result of a [Conversion].
type Converted struct {
	PCM []int16
	// FileRate is the sample rate before the conversion.
	FileRate int
	// Found and Wanted are the lengths that the file has and that its header names, if it is cut short. Otherwise Wanted is 0.
	Found, Wanted time.Duration
}

// Convert decodes a customer's file. If the file is at fault, the error is an [*isolate.Refusal] that begins with "the file".
func Convert(ctx context.Context, workers *isolate.Workers, customer string, c Conversion, content []byte) (Converted, error) {
	f, err := Open(c.Name, content, c.Longest) // a file that is too long does not wait for a worker
	if err != nil {
		return Converted{}, refusal(err)
	}
	if f.Cheap() {
		return c.apply(f)
	}
	p, err := convertTask.Run(ctx, workers, customer, c, content)
	return Converted{PCM: p.pcm, FileRate: f.rate, Found: p.Found, Wanted: p.Wanted}, err
}

func refusal(err error) error { return &isolate.Refusal{Reason: "the file " + err.Error()} }

func (c Conversion) apply(f *File) (Converted, error) {
	sound, err := f.Decode(c.Rate, c.Loop)
	if err != nil {
		return Converted{}, refusal(err)
	}
	found := sound.Duration()
	if c.Trim {
		sound = Trimmed(sound)
	}
	if c.Level != 0 {
		sound = Level(sound, c.Level)
	}
	return Converted{PCM: sound.PCM(), FileRate: f.rate, Found: found, Wanted: sound.Wanted}, nil
}

// packed is a Converted on its way from the child. It is an [isolate.Bulk].
type packed struct {
	Samples       int
	Found, Wanted time.Duration
	pcm           []int16
}

func (p *packed) WriteBulk(w io.Writer) error { return binary.Write(w, binary.NativeEndian, p.pcm) }

func (p *packed) ReadBulk(r io.Reader) error {
	p.pcm = make([]int16, p.Samples)
	raw := make([]byte, 64<<10)
	for piece := range slices.Chunk(p.pcm, len(raw)/2) {
		if _, err := io.ReadFull(r, raw[:2*len(piece)]); err != nil {
			return err
		}
		_, _ = binary.Decode(raw, binary.NativeEndian, piece) // raw is long enough
	}
	return nil
}

// Ten minutes of MP3 take 5 to 15 s, and twice that if the channels are opposed.
var convertTask = isolate.Task[Conversion, packed]{Name: "sound", Time: time.Minute, Do: func(c Conversion, content []byte) (packed, error) {
	f, err := Open(c.Name, content, c.Longest)
	if err != nil {
		return packed{}, refusal(err)
	}
	out, err := c.apply(f)
	return packed{len(out.PCM), out.Found, out.Wanted, out.PCM}, err
}}

func init() { convertTask.ServeIfChild() }

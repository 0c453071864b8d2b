package soundfile

import (
	"context"
	"encoding/binary"
	"time"

	"github.com/conclave-voice/conclave/isolate"
)

// Conversion says how a customer's file is made fit for callers.
type Conversion struct {
	Name    string        // of the file; it matters for bare G.711 only
	Longest time.Duration // a longer sound is refused
	Rate    int           // of the result
	Loop    bool          // the sound is played again and again
	Trim    bool          // cut the silence at both ends
	Level   float64       // in dBFS; 0 leaves the level as it is
}

// Converted is the result of a [Conversion].
type Converted struct {
	PCM []int16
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
	if err != nil {
		return Converted{}, err
	}
	out := Converted{PCM: make([]int16, len(p.PCM)/2), Found: p.Found, Wanted: p.Wanted}
	_, err = binary.Decode(p.PCM, binary.NativeEndian, out.PCM)
	return out, err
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
	return Converted{PCM: sound.PCM(), Found: found, Wanted: sound.Wanted}, nil
}

// packed is a Converted on its way from the child. encoding/gob copies bytes, but would encode each sample by itself.
type packed struct {
	PCM           []byte
	Found, Wanted time.Duration
}

// Ten minutes of MP3 take 5 to 15 s, and twice that if the channels are opposed.
var convertTask = isolate.Task[Conversion, packed]{Name: "sound", Time: time.Minute, Do: func(c Conversion, content []byte) (packed, error) {
	f, err := Open(c.Name, content, c.Longest)
	if err != nil {
		return packed{}, refusal(err)
	}
	out, err := c.apply(f)
	if err != nil {
		return packed{}, err
	}
	pcm, err := binary.Append(nil, binary.NativeEndian, out.PCM)
	return packed{pcm, out.Found, out.Wanted}, err
}}

func init() { convertTask.ServeIfChild() }

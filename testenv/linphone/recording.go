package linphone

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/testenv/tone"
)

// Hears waits until the phone has heard the tone of a frequency (Hz) for the last d, by the
// measure of [tone.Heard].
func (p *Phone) Hears(ctx context.Context, frequency float64, d time.Duration) error {
	return p.listen(ctx, d, func(s tone.Sound) error {
		if !tone.Heard(s.Samples, s.Rate, 0, d, frequency) {
			return fmt.Errorf("%s does not hear %.0f Hz", p.name, frequency)
		}
		return nil
	})
}

// HearsNone waits until for the last d the phone has not heard the tone, not even for 50 ms.
func (p *Phone) HearsNone(ctx context.Context, frequency float64, d time.Duration) error {
	return p.listen(ctx, d, func(s tone.Sound) error {
		if share := tone.Share(s.Samples, s.Rate, 0, d, frequency); share > 0 {
			return fmt.Errorf("%s hears %.0f Hz in %.0f %% of the time", p.name, frequency, 100*share)
		}
		return nil
	})
}

// freshness is how old the end of a recording may be for "the last d" to be now.
const freshness = time.Second

// listen waits until check accepts the last d of audio.
func (p *Phone) listen(ctx context.Context, d time.Duration, check func(tone.Sound) error) error {
	return p.process.Poll(ctx, func() error {
		info, err := os.Stat(p.recording())
		if err != nil {
			return fmt.Errorf("%s has heard nothing: %w", p.name, err)
		}
		if old := time.Since(info.ModTime()); old > freshness {
			return fmt.Errorf("%s has heard nothing for %v", p.name, old.Round(time.Millisecond))
		}
		heard, err := p.heard()
		if err != nil {
			return err
		}
		length := heard.Duration()
		if length < d {
			return fmt.Errorf("%s has heard %v so far", p.name, length)
		}
		return check(heard.Between(length-d, length))
	})
}

func (p *Phone) recording() string { return p.file(fmt.Sprintf("heard%d.wav", p.recordings)) }

// wavHeader is the length of a WAV file's header, in octets.
const wavHeader = 44

// heard is the last recording as far as it is. Linphone writes the header when it closes the
// file, and leaves room for it until then.
func (p *Phone) heard() (tone.Sound, error) {
	content, err := os.ReadFile(p.recording())
	if err != nil {
		return tone.Sound{}, fmt.Errorf("reading what %s heard: %w", p.name, err)
	}
	content = content[min(wavHeader, len(content)):]
	rate, err := p.recordingRate() // a re-INVITE to another codec changes it within the file
	if err != nil {
		return tone.Sound{}, err
	}
	s := tone.Sound{Rate: rate, Samples: make([]int16, len(content)/2)}
	_, err = binary.Decode(content, binary.LittleEndian, s.Samples)
	return s, err
}

var recorderRate = regexp.MustCompile(`-->MSFileRec:\S+ from rate \[\d+\] to rate \[(\d+)\]`)

// recordingRate returns the last recording's sampling rate, which only the trace has.
func (p *Phone) recordingRate() (int, error) {
	trace, err := os.ReadFile(p.Trace())
	if err != nil {
		return 0, err
	}
	found := recorderRate.FindAllSubmatch(trace, -1)
	if len(found) < p.recordings {
		return 0, errors.New(p.name + " does not record yet")
	}
	return strconv.Atoi(string(found[len(found)-1][1]))
}

package spokenname

import (
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/resample"
)

const (
	// frameTime is the granularity of trimming.
	frameTime = 20 * time.Millisecond
	// marginFrames are kept before and after the speech, because words begin and end softly.
	marginFrames = 5
	// speechLevel is the mean sample magnitude that separates speech from line noise, about -45 dBFS.
	speechLevel = 150
	// minFrames of speech distinguish a name from a click.
	minFrames = 5
)

// Trim returns a recording without the silence around it. It returns nil if there is no speech.
func Trim(pcm []int16, rate int) mixer.Sound {
	frame := int(frameTime * time.Duration(rate) / time.Second)
	first, last, spoken := 0, 0, 0
	for i := 0; frame > 0 && (i+1)*frame <= len(pcm); i++ {
		if meanMagnitude(pcm[i*frame:(i+1)*frame]) < speechLevel {
			continue
		}
		if spoken == 0 {
			first = i
		}
		last, spoken = i, spoken+1
	}
	if spoken < minFrames {
		return nil
	}
	from, to := max(first-marginFrames, 0)*frame, min((last+1+marginFrames)*frame, len(pcm))
	return prompt.NewRecording(toPromptRate(pcm[from:to], rate))
}

// Encode returns a name as it is sent to another node, at 8 kHz. The name may be nil.
func Encode(name mixer.Sound) []int16 {
	if name == nil {
		return nil
	}
	return name.PCM(prompt.Narrowband)
}

// Decode reverses Encode.
func Decode(pcm []int16) mixer.Sound { return Trim(pcm, prompt.Narrowband) }

// toPromptRate resamples to 16 kHz, unless the audio has 8 kHz.
func toPromptRate(pcm []int16, rate int) ([]int16, int) {
	if rate == prompt.Narrowband || rate == prompt.Wideband {
		return pcm, rate
	}
	to, err := resample.New(rate, prompt.Wideband)
	if err != nil {
		return nil, rate // no session has such a rate
	}
	out := make([]int16, len(pcm)*prompt.Wideband/rate)
	return out[:to.Process(out, pcm)], prompt.Wideband
}

func meanMagnitude(pcm []int16) int {
	sum := 0
	for _, v := range pcm {
		sum += max(int(v), -int(v))
	}
	return sum / len(pcm)
}

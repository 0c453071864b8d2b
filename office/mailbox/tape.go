package mailbox

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
)

const (
	// MaxSilence ends a recording.
	MaxSilence = 7 * time.Second

	// frameSize is 20 ms.
	frameSize = clips.Rate / 50
	// speechLevel is the mean sample magnitude that separates speech from line noise, about -45 dBFS.
	speechLevel = 150
	// A recording needs minSpeech, which tells words from clicks, within a span of at least minSpan.
	minSpeech = 300 * time.Millisecond
	minSpan   = time.Second
	// margin is kept around the speech, because words begin and end softly.
	margin = 200 * time.Millisecond
)

var muLaw = sync.OnceValue(g711.MuLaw)

// Tape is a mixer.Wire that collects a caller's audio. Any goroutine may use it.
type Tape struct {
	law *g711.Law

	mu     sync.Mutex
	audio  []byte // with the capacity of its limit, because the tick must not allocate
	silent int    // bytes at the end
}

// NewTape returns an empty tape of a length.
func NewTape(length time.Duration) *Tape {
	return &Tape{law: muLaw(), audio: make([]byte, 0, clips.Size(length))}
}

func (*Tape) Form() (out, back int, voices bool) { return clips.Rate, clips.Rate, false }
func (*Tape) Pull([]int16) bool                  { return false }
func (*Tape) Voice(string, []int16)              {}

func (t *Tape) Push(said, _ []int16) {
	t.mu.Lock()
	defer t.mu.Unlock()
	end := len(t.audio)
	said = said[:min(len(said), cap(t.audio)-end)]
	t.audio = t.audio[:end+len(said)]
	_, _ = t.law.Encode(t.audio[end:], said) // it fails only if the destination is shorter
	t.silent += len(said)
	if isSpeech(said) {
		t.silent = 0
	}
}

// Over reports whether the tape is full, or the caller has fallen silent.
func (t *Tape) Over() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.audio) == cap(t.audio) || t.silent >= clips.Size(MaxSilence)
}

// Samples returns the audio so far, at clips.Rate.
func (t *Tape) Samples() []int16 { return decode(t.bytes()) }

// bytes returns the audio so far, which Push does not change any more.
func (t *Tape) bytes() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.audio
}

func encode(pcm []int16) []byte {
	audio := make([]byte, len(pcm))
	_, _ = muLaw().Encode(audio, pcm) // the lengths agree
	return audio
}

func decode(audio []byte) []int16 {
	pcm := make([]int16, len(audio))
	_, _ = muLaw().Decode(pcm, audio) // the lengths agree
	return pcm
}

func isSpeech(frame []int16) bool {
	sum := 0
	for _, v := range frame {
		sum += max(int(v), -int(v))
	}
	return sum > speechLevel*len(frame)
}

// findSpeech returns the part of a recording without the silence around it, if that is long enough to keep.
func findSpeech(audio []byte) (from, to int, found bool) {
	pcm, spoken := decode(audio), 0
	for at := 0; at+frameSize <= len(pcm); at += frameSize {
		if !isSpeech(pcm[at : at+frameSize]) {
			continue
		}
		if spoken == 0 {
			from = at
		}
		to, spoken = at+frameSize, spoken+frameSize
	}
	if spoken < clips.Size(minSpeech) || to-from < clips.Size(minSpan) {
		return 0, 0, false
	}
	return max(from-clips.Size(margin), 0), min(to+clips.Size(margin), len(audio)), true
}

package verb

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// Speech input needs a recognizer, which a node may lack. Such a node ignores the properties for speech, whatever their values.
// So Parse does not read them: Verb.WithSpeech does.

// maxHintBytes keeps the hints within a checkpoint.
const maxHintBytes = 2000

// Recognizer has the options of speech recognition. The operator chooses the vendor.
type Recognizer struct {
	Language string `json:"language,omitempty"`
	Hints    Hints  `json:"hints,omitempty"`
}

func (r Recognizer) check() error {
	size := len(r.Language)
	for _, hint := range r.Hints {
		size += len(hint) + 1
	}
	return needs(fmt.Sprintf("a recognizer with %d bytes of hints at most", maxHintBytes), size <= maxHintBytes)
}

// Hints are likely words and phrases.
type Hints []string

// UnmarshalJSON reads a list of strings, or of objects with a phrase.
func (h *Hints) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, (*[]string)(h)) == nil {
		return nil
	}
	var weighted []struct{ Phrase string }
	if json.Unmarshal(text, &weighted) != nil {
		return errors.New("hints must be an array of strings, or of objects with a phrase")
	}
	*h = nil
	for _, hint := range weighted {
		*h = append(*h, hint.Phrase)
	}
	return nil
}

// SpeechGather is a gather that takes speech.
type SpeechGather struct {
	Gather
	Recognizer    Recognizer `json:"recognizer"`
	PartialHook   Hook       `json:"partialResultHook"`
	SpeechBargeIn bool       `json:"bargein"`
	MinWords      *int       `json:"minBargeinWordCount"`
}

func (g *SpeechGather) check() error { return errors.Join(g.Gather.check(), g.Recognizer.check()) }

// TakesDigits reports whether the caller may answer with keys.
func (g *Gather) TakesDigits() bool { return len(g.Input) == 0 || slices.Contains(g.Input, "digits") }

func (g *Gather) takesSpeech() bool { return slices.Contains(g.Input, "speech") }

// Transcribe sends the text of the caller's speech to a hook.
type Transcribe struct {
	Hook       Hook `json:"transcriptionHook"`
	Recognizer struct {
		Recognizer
		Interim bool `json:"interim,omitempty"`
		// Separate is for a dial: false leaves the callee out.
		Separate *bool `json:"separateRecognitionPerChannel,omitempty"`
	} `json:"recognizer"`
	Enable *bool `json:"enable,omitempty"` // in config: false ends the one that runs
}

// Enabled is false for the property of config that stops a transcription.
func (t *Transcribe) Enabled() bool { return t.Enable == nil || *t.Enable }

func (t *Transcribe) check() error {
	return errors.Join(needs("a transcriptionHook", t.Hook.URL != "" || !t.Enabled()), t.Recognizer.check())
}

// The parties of a dial, as jambonz numbers them.
const (
	CallerChannel = 1
	CalleeChannel = 2
)

// DialTranscribe is the property transcribe of a dial.
type DialTranscribe struct {
	Transcribe
	Channel int `json:"channel"` // 0: both
}

// Of returns the transcription of one party, or nil if there is none. t may be nil.
func (t *DialTranscribe) Of(channel int) *Transcribe {
	if t == nil || !t.Enabled() {
		return nil
	}
	wanted := t.Channel
	if separate := t.Recognizer.Separate; wanted == 0 && separate != nil && !*separate {
		wanted = CallerChannel
	}
	if wanted != 0 && wanted != channel {
		return nil
	}
	return &t.Transcribe
}

func (t *DialTranscribe) check() error {
	return errors.Join(t.Transcribe.check(), needs("1 or 2 as channel", t.Channel >= 0 && t.Channel <= CalleeChannel))
}

// SpeechDial is a dial with its property for speech.
type SpeechDial struct {
	Dial
	Transcribe *DialTranscribe `json:"transcribe"`
}

func (d *SpeechDial) check() error {
	return errors.Join(d.Dial.check(), within("transcribe", d.Transcribe))
}

// SpeechListen is a listen with its property for speech.
type SpeechListen struct {
	Listen
	Transcribe *Transcribe `json:"transcribe"`
}

func (l *SpeechListen) check() error {
	return errors.Join(l.Listen.check(), within("transcribe", l.Transcribe))
}

// SpeechConfig is a config with its properties for speech.
type SpeechConfig struct {
	Config
	Recognizer *struct {
		Language string `json:"language"`
	} `json:"recognizer"`
	Transcribe *Transcribe `json:"transcribe"`
}

func (c *SpeechConfig) check() error {
	return errors.Join(c.Config.check(), within("transcribe", c.Transcribe))
}

// WithSpeech returns the verb as a node with a recognizer performs it: with one of this file's types, if it has one.
func (v Verb) WithSpeech() (Verb, error) {
	switch does := v.Does.(type) {
	case *Gather:
		if !does.takesSpeech() {
			return v, nil
		}
		v.Does = new(SpeechGather)
	case *Config:
		v.Does = new(SpeechConfig)
	case *Dial:
		v.Does = new(SpeechDial)
	case *Listen:
		v.Does = new(SpeechListen)
	default:
		return v, nil
	}
	err := v.decode()
	return v, err
}

// RefuseSpeech returns an error for the first verb that cannot be performed without a recognizer.
func RefuseSpeech(verbs []Verb) error {
	for i, v := range verbs {
		if g, is := v.Does.(*Gather); is && !g.TakesDigits() {
			return fmt.Errorf("verb %d: gather: %w", i+1, errNoSpeech)
		}
		if v.Name == "transcribe" {
			return fmt.Errorf("verb %d: transcribe: speech is not recognized here; send the audio to a recognizer by listen", i+1)
		}
	}
	return nil
}

var errNoSpeech = errors.New(`speech is not recognized here; add "digits" to input, or send the audio to a recognizer by listen`)

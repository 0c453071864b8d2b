package verb

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Dub controls a track: audio that one party hears on top of its call, while the verbs go on.
type Dub struct {
	Action string   `json:"action"`
	Track  string   `json:"track"`
	Play   string   `json:"play,omitempty"`
	Say    *DubText `json:"say,omitempty"`
	Loop   bool     `json:"loop,omitempty"`
	Gain   Decibels `json:"gain,omitempty"`
}

// Stops reports whether the action ends what the track plays.
func (d *Dub) Stops() bool { return d.Action == "removeTrack" || d.Action == "silenceTrack" }

func (d *Dub) check() error {
	var err error
	switch d.Action {
	case "addTrack", "removeTrack", "silenceTrack":
	case "playOnTrack":
		d.Say, err = nil, needs("a URL in play", d.Play != "")
	case "sayOnTrack":
		d.Play, err = "", needs("a text in say", d.Say != nil)
	default:
		return fmt.Errorf("unknown action %.20q; use addTrack, playOnTrack, sayOnTrack, silenceTrack or removeTrack", d.Action)
	}
	if d.Say != nil {
		err = errors.Join(err, within("say", &Say{Text: d.Say.Text}))
	}
	return errors.Join(err, needs("a track of 1 to 100 bytes", d.Track != "" && len(d.Track) <= maxName),
		needs(fmt.Sprintf("a play of %d bytes at most", maxURL), len(d.Play) <= maxURL))
}

func (d Dub) unused() []string {
	switch {
	case d.Stops():
		return []string{"play", "say", "loop", "gain"}
	case d.Play != "":
		return []string{"say"}
	}
	return []string{"play"}
}

// maxDubs may be nested in a dial.
const maxDubs = 8

func checkDubs(dubs []Dub) error {
	if len(dubs) > maxDubs {
		return fmt.Errorf("dub has more than %d entries; send the others as commands", maxDubs)
	}
	for i := range dubs {
		if err := within("dub", &dubs[i]); err != nil {
			return err
		}
	}
	return nil
}

// DubText is written as a string, or as an object.
type DubText struct {
	Text  Texts `json:"text"`
	Voice Voice `json:"synthesizer,omitzero"`
}

func (t *DubText) UnmarshalJSON(text []byte) error {
	if text[0] != '{' {
		return t.Text.UnmarshalJSON(text)
	}
	type object DubText
	return json.Unmarshal(text, (*object)(t))
}

// Decibels is a gain, written as a number or as a text such as "-10 dB".
type Decibels float64

const maxDecibels = 50

func (d *Decibels) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		return nil
	}
	n, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(strings.ToLower(strings.Trim(string(text), `" `)), "db")), 64)
	if err != nil || !(math.Abs(n) <= maxDecibels) {
		return fmt.Errorf("%.20s is not a gain; write -%d to %[2]d dB", text, maxDecibels)
	}
	*d = Decibels(n)
	return nil
}

package control

import (
	"fmt"

	"github.com/conclave-voice/conclave/callflow/callinfo"
)

// ErrIntercom refuses a command that could let a third party hear a phone which has answered by itself.
var ErrIntercom = fmt.Errorf("%w: it is an intercom call, which nobody else may hear; make an ordinary call", callinfo.ErrNotNow)

// SuitsIntercom reports whether a command leaves the audio between the two parties. A new verb does not, until it is listed here.
func (k Command) SuitsIntercom() bool {
	switch k.Verb {
	case Hold:
		return k.Hook.URL == "" // its verbs may gather speech
	case Answer, Deflect, End, Mute, Whisper, Keys, Tag:
		return true
	}
	return false
}

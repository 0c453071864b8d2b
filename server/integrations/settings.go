package integrations

import (
	"fmt"
	"os/exec"

	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/server/flagvalue"
)

// Settings are the operator's. Package settings has their help texts.
type Settings struct {
	MailServer, MailFrom, MailUser, MailPasswordFile string
	MailPlain                                        bool // without TLS
	MailPerDay                                       int  // of one customer

	Speech, SpeechKeyFile string // text-to-speech
	EventsKept            int
	WebhookPrivate        bool // webhooks may go to private networks and this machine, without TLS
}

// usualSpeech is the text-to-speech of conclave dev, if the machine has it.
const usualSpeech = "espeak-ng --stdout -v {language}"

// Check validates the settings, and returns the text-to-speech engine. dev is set for conclave dev.
func (c Settings) Check(dev bool) (sounds.Speech, error) {
	if c.EventsKept < 1000 || c.EventsKept > 10_000_000 {
		return sounds.Speech{}, fmt.Errorf("--events-kept %d: write 1000 to 10000000; each event takes about 500 bytes of memory",
			c.EventsKept)
	}
	if _, err := exec.LookPath("espeak-ng"); c.Speech == "" && dev && err == nil {
		c.Speech = usualSpeech
	}
	key, err := flagvalue.Secret(c.SpeechKeyFile)
	if err != nil {
		return sounds.Speech{}, fmt.Errorf("--speech-key-file: %w; name a file with the key of the speech server", err)
	}
	speech, err := sounds.NewSpeech(c.Speech, key)
	if err != nil {
		return speech, fmt.Errorf("--speech: %w; name a URL, or a command such as %q", err, usualSpeech)
	}
	return speech, nil
}

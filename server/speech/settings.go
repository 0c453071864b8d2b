package speech

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/server/flagvalue"
)

// Settings are the operator's settings for speech recognition.
type Settings struct {
	Recognizer, KeyFile       string
	Fallback, FallbackKeyFile string
	Timeout, WarmUp           time.Duration
	Sessions                  int
	VoiceMail                 bool // the messages in mailboxes get their text
}

// Defaults returns the settings of a node without a recognizer.
func Defaults() Settings {
	return Settings{Timeout: 10 * time.Second, WarmUp: time.Second, Sessions: 200, VoiceMail: true}
}

// Check returns an error that names the setting to change.
func (s Settings) Check() error {
	_, err := s.recognizers()
	return err
}

// Probe returns an error unless each recognizer takes a moment of silence.
func (s Settings) Probe(ctx context.Context) error {
	c, err := s.recognizers()
	if err != nil {
		return err
	}
	c.Clock, c.Logger = clockwork.NewRealClock(), hclog.NewNullLogger()
	if problem := recognizer.New(c).Probe(ctx); problem != "" {
		return errors.New(problem)
	}
	return nil
}

func (s Settings) recognizers() (c recognizer.Config, err error) {
	switch {
	case s.Recognizer == "" && s.Fallback != "":
		return c, errors.New("--recognizer-fallback needs --recognizer")
	case s.Recognizer == "":
		return c, nil
	case s.Timeout < 2*time.Second || s.Timeout > time.Minute:
		return c, fmt.Errorf("--recognizer-timeout %v: write 2s to 1m", s.Timeout)
	case s.WarmUp < 0 || s.WarmUp > 10*time.Second:
		return c, fmt.Errorf("--recognizer-warm-up %v: write 0s to 10s", s.WarmUp)
	case s.Sessions < 2 || s.Sessions > 10_000:
		return c, fmt.Errorf("--recognizer-sessions %d: write 2 to 10000", s.Sessions)
	}
	c.Timeout, c.WarmUp, c.Sessions = s.Timeout, s.WarmUp, s.Sessions
	if c.Primary, err = parseBackend("--recognizer", s.Recognizer, s.KeyFile); err == nil {
		c.Fallback, err = parseBackend("--recognizer-fallback", s.Fallback, s.FallbackKeyFile)
	}
	return c, err
}

func parseBackend(flag, value, keyFile string) (b recognizer.Backend, err error) {
	key, err := flagvalue.Secret(keyFile)
	if err != nil {
		return b, fmt.Errorf("%s-key-file: %w; name a file with the key of the server", flag, err)
	}
	if b, err = recognizer.ParseBackend(value, key); err != nil {
		return b, fmt.Errorf("%s: %w; name a URL or a command, as in docs/operator/speech.md", flag, err)
	}
	return b, nil
}

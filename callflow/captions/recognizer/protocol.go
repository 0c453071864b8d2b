package recognizer

import (
	"context"
	"errors"
	"net/url"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/conclave-voice/conclave/store"
)

const (
	// maxResponse bounds what is read from a recognizer at once, in bytes.
	maxResponse = 64 << 10
	// maxText bounds the text of one result, in characters. Nobody says that much in one utterance.
	maxText = 1000
)

// Request describes the speech to recognize.
type Request struct {
	Customer store.CustomerID
	Call     store.CallID
	Language string   // a BCP 47 tag; English if it is empty or malformed
	Hints    []string // likely words and phrases

	timeout     time.Duration // Config.Timeout
	hasFallback bool          // another recognizer is next, so a busy one is not asked again
	warmUp      time.Duration // Config.WarmUp
	spare       *spare        // nil if no further utterance follows
	recorded    bool
}

// hypothesis is a recognizer's result for the audio since its last final one.
type hypothesis struct {
	text       string
	confidence float64
	final      bool
}

// protocol is a way to talk to a recognizer.
type protocol interface {
	// recognize reads an utterance to its end, and calls report in its own goroutine. It returns when ctx is done, at the latest.
	recognize(ctx context.Context, audio *reader, r Request, report func(hypothesis)) error
}

// Backend is a recognizer as the operator has configured it. The zero value is none.
type Backend struct{ protocol protocol }

// ParseBackend reads a setting: nothing, a WebSocket URL, an HTTP URL or a command. key is the bearer token for a server.
func ParseBackend(setting, key string) (Backend, error) {
	words := strings.Fields(setting)
	if len(words) == 0 {
		return Backend{}, nil
	}
	if !strings.Contains(words[0], "://") {
		c, err := newCommand(words)
		return Backend{c}, err
	}
	address, err := url.Parse(setting)
	if err != nil || address.Host == "" {
		return Backend{}, errors.New("the URL is malformed") // it may have a password
	}
	switch address.Scheme {
	case "ws", "wss":
		return Backend{webSocket{address, key}}, nil
	case "http", "https":
		return Backend{newHTTPServer(address, key)}, nil
	}
	return Backend{}, errors.New("the URL must begin with ws, wss, http or https")
}

// languageTag is strict, because a customer's tag becomes an argument of a command.
var languageTag = regexp.MustCompile(`^[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8}){0,3}$`)

func cleanLanguage(tag string) string {
	if !languageTag.MatchString(tag) {
		return "en"
	}
	return tag
}

// cleanText makes a recognizer's text one line of bounded length, which any database can store. It cannot reverse the text around it.
func cleanText(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.In(r, unicode.White_Space, unicode.Cc, unicode.Bidi_Control) })
	line := []rune(strings.Join(words, " "))
	return string(line[:min(len(line), maxText)])
}

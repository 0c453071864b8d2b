package sounds

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"strings"

	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Speech synthesizes sound files from text. The zero value is disabled.
type Speech struct {
	command []string
	server  *url.URL
	key     string
}

// NewSpeech reads the operator's setting: nothing, a command, or the URL of a server. key is for the server.
//
// A command gets the text on its standard input, and writes the file to its standard output. {language} and {voice} in it are
// replaced. A server is asked as OpenAI's POST /v1/audio/speech is; the query of the URL has further fields, such as model and voice.
func NewSpeech(setting, key string) (Speech, error) {
	if strings.HasPrefix(setting, "http://") || strings.HasPrefix(setting, "https://") {
		server, err := url.Parse(setting)
		return Speech{server: server, key: key}, err
	}
	words := strings.Fields(setting)
	if len(words) == 0 {
		return Speech{}, nil
	}
	_, err := exec.LookPath(words[0])
	return Speech{command: words}, err
}

// Configured reports whether texts can be spoken.
func (s Speech) Configured() bool { return s.server != nil || s.command != nil }

var (
	// word restricts the names of languages and voices, because they become arguments of a command.
	word   = regexp.MustCompile(`^([A-Za-z0-9][A-Za-z0-9_+-]{0,63})?$`)
	markup = regexp.MustCompile(`<[^>]*>`)

	errNoSpeech = errors.New("text-to-speech is not configured; the operator must name a command or server in the setting speech")
)

// Say synthesizes a text. Of SSML, only the words are spoken.
func (l *Library) Say(ctx context.Context, customer store.CustomerID, text, language, voice string) (prompt.Recording, error) {
	if !word.MatchString(language) || !word.MatchString(voice) {
		return prompt.Recording{}, fmt.Errorf(
			"speak: the language %.20q or the voice %.20q has characters other than A to Z, digits, -, + and _", language, voice)
	}
	if strings.HasPrefix(strings.TrimSpace(text), "<speak") {
		text = html.UnescapeString(markup.ReplaceAllString(text, " "))
	}
	language = cmp.Or(language, "en")
	key := strings.Join([]string{"speech", string(customer), language, voice, text}, " ")
	sound, err := l.get(ctx, customer, key, "speech.wav", 0, func(ctx context.Context) (io.ReadCloser, int64, error) {
		return l.config.Speech.make(ctx, text, language, voice)
	})
	if err != nil {
		return sound, fmt.Errorf("speak: %w", err)
	}
	return sound, nil
}

func (s Speech) make(ctx context.Context, text, language, voice string) (io.ReadCloser, int64, error) {
	switch {
	case s.server != nil:
		return s.ask(ctx, text, voice)
	case s.command == nil:
		return nil, 0, errNoSpeech
	}
	names := strings.NewReplacer("{language}", strings.ToLower(language), "{voice}", voice)
	var args []string
	for _, arg := range s.command[1:] {
		args = append(args, names.Replace(arg))
	}
	ctx, cancel := context.WithCancel(ctx)
	command := exec.CommandContext(ctx, s.command[0], args...)
	command.Stdin = strings.NewReader(text)
	out, err := command.StdoutPipe()
	if err == nil {
		err = isolate.StartInBackground(command)
	}
	if err != nil {
		cancel()
		return nil, 0, fmt.Errorf("start the speech command: %w", err)
	}
	return &commandOutput{out: out, command: command, kill: cancel, language: language}, -1, nil
}

// commandOutput is the file that a speech command writes.
type commandOutput struct {
	out      io.Reader
	command  *exec.Cmd
	kill     func()
	language string
	whole    bool // it was read to its end
}

func (c *commandOutput) Read(p []byte) (n int, err error) {
	n, err = c.out.Read(p)
	c.whole = err == io.EOF
	return n, err
}

func (c *commandOutput) Close() error {
	defer c.kill()
	if !c.whole {
		c.kill()
	}
	if err := c.command.Wait(); err != nil {
		return fmt.Errorf("the speech command has failed for the language %s: %w", c.language, err)
	}
	return nil
}

func (s Speech) ask(ctx context.Context, text, voice string) (io.ReadCloser, int64, error) {
	fields := map[string]string{"response_format": "wav"}
	for name, values := range s.server.Query() {
		fields[name] = values[0]
	}
	fields["input"] = text
	if voice != "" {
		fields["voice"] = voice
	}
	body, _ := json.Marshal(fields) // text cannot fail
	address := *s.server
	address.RawQuery = ""
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address.String(), bytes.NewReader(body))
	if err != nil {
		return nil, 0, err
	}
	req.Header.Set("Content-Type", "application/json")
	if s.key != "" {
		req.Header.Set("Authorization", "Bearer "+s.key)
	}
	file, size, err := download(http.DefaultClient, req)
	if err != nil {
		return nil, 0, fmt.Errorf("request to the speech server: %w", err)
	}
	return file, size, nil
}

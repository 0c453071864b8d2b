package sounds

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"strings"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Speech makes a sound file of a text. The zero value makes none.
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

var (
	// word is what a customer may name a language or a voice by: it becomes an argument of a command.
	word   = regexp.MustCompile(`^([A-Za-z0-9][A-Za-z0-9_+-]{0,63})?$`)
	markup = regexp.MustCompile(`<[^>]*>`)

	errNoSpeech = errors.New("this node cannot speak; its operator has to name a command or server in the setting speech")
)

// Say is a text as it is spoken. Of SSML, the words are.
func (l *Library) Say(ctx context.Context, customer store.CustomerID, text, language, voice string) (prompt.Recording, error) {
	if !word.MatchString(language) || !word.MatchString(voice) {
		return prompt.Recording{}, fmt.Errorf("speak: the language %.20q or the voice %.20q has other letters than A to Z, digits, -, + and _", language, voice)
	}
	if strings.HasPrefix(strings.TrimSpace(text), "<speak") {
		text = html.UnescapeString(markup.ReplaceAllString(text, " "))
	}
	language = cmp.Or(language, "en")
	sound, err := l.get(ctx, customer, strings.Join([]string{"speech", string(customer), language, voice, text}, " "), "speech.wav", 0, func(ctx context.Context) ([]byte, error) {
		return l.config.Speech.make(ctx, text, language, voice)
	})
	if err != nil {
		return sound, fmt.Errorf("speak: %w", err)
	}
	return sound, nil
}

func (s Speech) make(ctx context.Context, text, language, voice string) ([]byte, error) {
	switch {
	case s.server != nil:
		return s.ask(ctx, text, voice)
	case s.command == nil:
		return nil, errNoSpeech
	}
	names := strings.NewReplacer("{language}", strings.ToLower(language), "{voice}", voice)
	var args []string
	for _, arg := range s.command[1:] {
		args = append(args, names.Replace(arg))
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	command := exec.CommandContext(ctx, s.command[0], args...)
	command.Stdin = strings.NewReader(text)
	out, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("start the speech command: %w", err)
	}
	file, unread := readFile(out)
	if unread != nil {
		cancel()
	}
	if err := cmp.Or(unread, command.Wait()); err != nil {
		return nil, fmt.Errorf("the speech command has failed for the language %s: %w", language, err)
	}
	return file, nil
}

func (s Speech) ask(ctx context.Context, text, voice string) ([]byte, error) {
	fields := map[string]string{"response_format": "wav"}
	for name, values := range s.server.Query() {
		fields[name] = values[0]
	}
	if fields["input"] = text; voice != "" {
		fields["voice"] = voice
	}
	body, _ := json.Marshal(fields) // text cannot fail
	address := *s.server
	address.RawQuery = ""
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address.String(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if req.Header.Set("Content-Type", "application/json"); s.key != "" {
		req.Header.Set("Authorization", "Bearer "+s.key)
	}
	file, err := download(http.DefaultClient, req)
	if err != nil {
		return nil, fmt.Errorf("ask the speech server: %w", err)
	}
	return file, nil
}

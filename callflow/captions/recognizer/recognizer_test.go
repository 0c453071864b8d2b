package recognizer

import (
	"context"
	"errors"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/stt"
	"github.com/conclave-voice/conclave/testenv/tone"
)

func start(t *testing.T, primary, fallback string, change func(*Config)) *Service {
	t.Helper()
	c := Config{Timeout: time.Minute, Sessions: 4, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}
	var first, second error
	c.Primary, first = ParseBackend(primary, "key")
	c.Fallback, second = ParseBackend(fallback, "")
	if err := errors.Join(first, second); err != nil {
		t.Fatal(err)
	}
	if change != nil {
		change(&c)
	}
	s := New(c)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- s.Run(ctx) }()
	t.Cleanup(func() { stop(); <-done })
	return s
}

// speaker says tones to a listener, and is the sink of its utterances.
type speaker struct {
	*Listener
	results chan Result
	done    chan error
}

func listen(t *testing.T, s *Service, r Request) *speaker {
	t.Helper()
	sp := &speaker{results: make(chan Result, 100), done: make(chan error, 100)}
	var err error
	if sp.Listener, err = s.Listen(r, func() Sink { return sp }); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(sp.Abort)
	return sp
}

func (sp *speaker) Continues()          {}
func (sp *speaker) Recognized(r Result) { sp.results <- r }
func (sp *speaker) Done(err error)      { sp.done <- err }

func sine(n int, d time.Duration) []int16 { return tone.Sine(rate, tone.Caller(n), -20, d).Samples }

func (sp *speaker) say(n int) {
	for frame := range slices.Chunk(sine(n, 300*time.Millisecond), frameLength) {
		sp.Speech(frame)
	}
	sp.Speech(nil)
}

// finals waits for the end of an utterance.
func (sp *speaker) finals() (texts []string, err error) {
	for err = <-sp.done; len(sp.results) > 0; {
		if r := <-sp.results; r.Final {
			texts = append(texts, r.Text)
		}
	}
	return texts, err
}

func (sp *speaker) isUnderstood(t *testing.T, n int) (text string) {
	t.Helper()
	sp.say(n)
	texts, err := sp.finals()
	if err != nil || len(texts) != 1 || !strings.HasPrefix(texts[0], stt.Text(n)) {
		t.Fatalf("tone %d: %q, %v", n, texts, err)
	}
	return texts[0]
}

func TestServers(t *testing.T) {
	server := stt.Start(t)
	for setting, want := range map[string]stt.Request{
		server.WebSocket():               {Authorization: "Bearer key", Language: "de-DE", Hints: []string{"Acme", "Ann"}},
		server.HTTP() + "?model=whisper": {Authorization: "Bearer key", Language: "de", Model: "whisper", Hints: []string{"Acme, Ann"}},
	} {
		sp := listen(t, start(t, setting, "", nil), Request{Language: "de", Hints: []string{"Acme", "Ann"}})
		sp.isUnderstood(t, 1)
		sp.isUnderstood(t, 2)
		if got := server.Last(); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v", setting, got)
		}
	}
}

func TestCommand(t *testing.T) {
	for _, c := range []struct{ setting, language, want string }{
		{"head -c 4", "", "RIFF"},
		{"echo in {language}", "de-CH", "in de-ch"},
		{"echo in {language}", "--model /etc/passwd", "in en"},
		{"echo a\u202eb", "", "a b"},
		{`printf a\000\n\377b`, "", "a \uFFFDb"},
	} {
		sp := listen(t, start(t, c.setting, "", nil), Request{Language: c.language})
		sp.say(0)
		if texts, err := sp.finals(); err != nil || !slices.Equal(texts, []string{c.want}) {
			t.Errorf("%+v: %q, %v", c, texts, err)
		}
	}
}

func TestLastInterimResultBecomesFinal(t *testing.T) {
	t.Parallel()
	server := stt.Start(t)
	server.Set(stt.NeverFinal)
	listen(t, start(t, server.WebSocket(), "", func(c *Config) { c.Timeout = 6 * time.Second }), Request{}).isUnderstood(t, 1)
}

func TestLateResultIsKeptAndHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	server := stt.Start(t)
	server.Set(stt.Slow)
	sp := listen(t, start(t, server.WebSocket(), "", func(c *Config) { c.Timeout = time.Minute }), Request{})
	for sp.say(1); !server.Heard(1); {
		runtime.Gosched()
	}
	server.Set(stt.Works)
	sp.isUnderstood(t, 2)
	server.Release()
	if texts, err := sp.finals(); err != nil || len(texts) != 1 || !strings.HasPrefix(texts[0], stt.Text(1)) {
		t.Errorf("%q, %v", texts, err)
	}
}

func TestFallbackGetsTheWholeUtterance(t *testing.T) {
	for name, broken := range map[string]func(*stt.Server) string{
		"stream fails":  func(s *stt.Server) string { s.Set(stt.Fails); return s.WebSocket() },
		"stream hangs":  func(s *stt.Server) string { s.Set(stt.Hangs); return s.WebSocket() },
		"request fails": func(s *stt.Server) string { s.Set(stt.Fails); return s.HTTP() },
		"request hangs": func(s *stt.Server) string { s.Set(stt.Hangs); return s.HTTP() },
		"command fails": func(*stt.Server) string { return "false" },
		"command hangs": func(*stt.Server) string { return "sleep 600" },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			primary, fallback := stt.Start(t), stt.Start(t)
			s := start(t, broken(primary), fallback.HTTP(), func(c *Config) { c.Timeout = 2 * time.Second })
			sp := listen(t, s, Request{})
			if text := sp.isUnderstood(t, 1); fallback.SentAt(text).IsZero() {
				t.Errorf("%q is not the fallback's", text)
			}
			sp.isUnderstood(t, 2)
			if primary.Heard(2) {
				t.Error("the next utterance has waited for the failed recognizer again")
			}
		})
	}
}

func TestOneSpeakersFailureSparesTheOthers(t *testing.T) {
	primary, fallback := stt.Start(t), stt.Start(t)
	s := start(t, primary.HTTP(), fallback.HTTP(), nil)
	primary.Set(stt.Fails)
	listen(t, s, Request{Customer: "a"}).isUnderstood(t, 1)
	primary.Set(stt.Works)
	listen(t, s, Request{Customer: "b"}).isUnderstood(t, 2)
	if fallback.Heard(2) {
		t.Error("another speaker was moved to the fallback")
	}
}

func TestFailuresAreReported(t *testing.T) {
	server := stt.Start(t)
	server.Set(stt.Fails)
	s := start(t, server.HTTP(), "", nil)
	sp := listen(t, s, Request{})
	for range failureStreak {
		sp.say(1)
		if _, err := sp.finals(); !errors.Is(err, ErrFailed) {
			t.Fatal(err)
		}
	}
	if !strings.Contains(s.Problem(), "out of memory") || s.Working() || s.Stats().Lost != failureStreak {
		t.Errorf("%q, %+v", s.Problem(), s.Stats())
	}
	server.Set(stt.Works)
	sp.isUnderstood(t, 1)
	if s.Problem() != "" || !s.Working() {
		t.Errorf("after a success: %q", s.Problem())
	}

	server.Close()
	if !strings.Contains(s.Probe(t.Context()), "connection refused") {
		t.Errorf("after its end: %q", s.Problem())
	}

	none := start(t, "", "", nil)
	if _, err := none.Listen(Request{}, nil); !errors.Is(err, ErrNone) || none.Problem() == "" {
		t.Errorf("without a recognizer: %v, %q", err, none.Problem())
	}
}

func TestCustomersShareTheSessions(t *testing.T) {
	server := stt.Start(t)
	server.Set(stt.Hangs)
	s := start(t, server.HTTP(), "", nil)
	greedy := listen(t, s, Request{Customer: "a"})
	for range 3 {
		greedy.say(1)
	}
	if err := <-greedy.done; !errors.Is(err, ErrBusy) || s.Stats().Sessions != 2 {
		t.Fatalf("%v, %+v", err, s.Stats())
	}
	release, err := s.takeSession(store.CustomerID("b"))
	if err != nil {
		t.Fatalf("another customer: %v", err)
	}
	release()
}

// The tick must neither wait nor allocate, even if nobody takes its frames.
func TestStuckListenerCostsTheTickNothing(t *testing.T) {
	stuck, begun := make(chan struct{}), make(chan struct{}, 100)
	l, err := start(t, stt.Start(t).HTTP(), "", nil).Listen(Request{}, func() Sink { begun <- struct{}{}; <-stuck; return nil })
	if err != nil {
		t.Fatal(err)
	}
	defer close(stuck)
	defer l.Abort()
	frame := sine(1, frameTime)
	for range maxBuffered {
		l.Speech(frame)
	}
	<-begun
	if n := testing.AllocsPerRun(2*maxFrames, func() { l.Speech(frame) }); n != 0 {
		t.Errorf("%v allocations a frame", n)
	}
}

func TestSegmenter(t *testing.T) {
	var lengths []int
	frames := 0
	s := newSegmenter(func(f frame) {
		if f.end {
			lengths, frames = append(lengths, frames), 0
		} else {
			frames++
		}
	})
	push := func(pcm []int16) {
		for frame := range slices.Chunk(pcm, frameLength) {
			s.push(frame)
		}
	}
	second := make([]int16, rate)
	push(slices.Concat(second, sine(1, time.Second), second[:rate/5], sine(1, time.Second), second, second))
	if len(lengths) != 1 || lengths[0] < 110+leadFrames || lengths[0] > 160 {
		t.Errorf("two words with a short pause: %v", lengths)
	}
	lengths = nil
	push(sine(1, 21*time.Second))
	s.push(nil)
	if len(lengths) != 2 || lengths[0] != maxFrames {
		t.Errorf("speech without a pause: %v", lengths)
	}
}

func TestTranscribe(t *testing.T) {
	pause := tone.Silence(8000, time.Second)
	message := tone.Join(pause, tone.Sine(8000, tone.Caller(1), -20, time.Second), pause, tone.Sine(8000, tone.Caller(2), -20, time.Second))
	text, err := start(t, stt.Start(t).HTTP(), "", nil).Transcribe(t.Context(), Request{}, message.Samples, 8000)
	if want := stt.Text(1) + "0 " + stt.Text(2) + "1"; err != nil || text != want {
		t.Errorf("%q, %v", text, err)
	}
}

func TestBadSettings(t *testing.T) {
	for _, setting := range []string{"ftp://host/", "ws://user:secret@", "no-such-program"} {
		if _, err := ParseBackend(setting, ""); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", setting, err)
		}
	}
}

package e2e

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// stream is an application's end of an audio stream.
type stream struct {
	*testing.T
	*socket.Conn
}

func (p *customerApp) stream() stream {
	p.Helper()
	select {
	case conn := <-p.audio:
		context.AfterFunc(p.ctx, conn.Close)
		return stream{p.T, conn}
	case <-p.ctx.Done():
		p.Fatal("no audio comes to the program")
		return stream{}
	}
}

// says waits for a message with some text.
func (s stream) says(words ...string) {
	s.Helper()
	for {
		message, text, err := s.Read()
		if err != nil {
			s.Fatalf("before a message with %q: %v", words, err)
		}
		if text && !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(string(message), w) }) {
			return
		}
	}
}

// hears waits until the audio has the nth caller's tone. samples decodes an audio message, and returns nil for others.
func (s stream) hears(nth, rate int, samples func([]byte) []int16) {
	s.Helper()
	for heard := []int16{}; len(heard) < rate || !tone.Heard(heard[len(heard)-rate:], rate, 0, time.Second, tone.Caller(nth)); {
		message, _, err := s.Read()
		if err != nil {
			s.Fatalf("before the tone of caller %d: %v", nth, err)
		}
		heard = append(heard, samples(message)...)
	}
}

func linear(frame []byte) []int16 {
	pcm := make([]int16, len(frame)/2)
	binary.Decode(frame, binary.LittleEndian, pcm)
	return pcm
}

func fromTwilio(message []byte) []int16 {
	var m struct{ Media struct{ Payload []byte } }
	json.Unmarshal(message, &m)
	pcm := make([]int16, len(m.Media.Payload))
	g711.MuLaw().Decode(pcm, m.Media.Payload)
	return pcm
}

// sings sends the nth caller's tone as linear PCM.
func (s stream) sings(nth, rate int, d time.Duration) {
	s.Helper()
	frames, _ := binary.Append(nil, binary.LittleEndian, tone.Sine(rate, tone.Caller(nth), -20, d).Samples)
	must(s.T, s.WriteBinary(frames))
}

// An application hears its caller and is heard, in both formats.
func TestAudioOfACallToAnApplication(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{
		"/":     `[{"verb":"listen","url":"/audio","sampleRate":16000,"metadata":{"topic":"rent"},"finishOnKey":"#","actionHook":"/next"}]`,
		"/next": `[{"verb":"stream","url":"/audio","format":"twilio"}]`})
	routeToApp(t, ctx, n, "conf1234", "4930111", "--url", p.http("/"))
	ann := phone(t, 0, baresip.Options{})
	must(t, ann.Call(ctx, "4930111", n.SIP()))

	s := p.stream()
	s.says(`"sampleRate":16000`, `"topic":"rent"`, p.call("/", ann.Name()))
	s.hears(0, 16000, linear)
	s.sings(5, 16000, 3*time.Second)
	must(t, ann.Hears(ctx, tone.Caller(5), 500*time.Millisecond))
	must(t, ann.SendDigits(ctx, "#"))
	p.awaitHook("/next", "digits", "#")

	s = p.stream()
	s.says(`"event":"connected"`)
	s.says(`"event":"start"`, "audio/x-mulaw")
	s.hears(0, 8000, fromTwilio)
	speech := tone.Sine(8000, tone.Caller(6), -20, time.Minute).Samples
	payload := make([]byte, len(speech))
	g711.MuLaw().Encode(payload, speech)
	media, _ := json.Marshal(map[string]any{"event": "media", "media": map[string]any{"payload": payload}})
	must(t, s.WriteText(media, []byte(`{"event":"mark","mark":{"name":"said"}}`)))
	must(t, ann.Hears(ctx, tone.Caller(6), 500*time.Millisecond))
	must(t, ann.SendDigits(ctx, "7"))
	s.says(`"event":"dtmf"`, `"digit":"7"`)
	must(t, s.WriteText([]byte(`{"event":"clear"}`)))
	s.says(`"event":"mark"`, `"name":"said"`)
	must(t, ann.HearsNone(ctx, 500*time.Millisecond, tone.Caller(6)))
	must(t, ann.Hangup(ctx))
	s.says(`"event":"stop"`)
}

// An application joins a room: it is announced, hears each speaker separately, is heard, and is muted by a moderator.
func TestProgramIsAParticipant(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n, p, w := startRun(t, ctx, localAppFlags(t)...), startProgram(t, ctx, nil), loadWords(t)
	addRoom(t, ctx, n, "Weekly", "1111111", "2222222")
	phones := []*baresip.Phone{phone(t, 0, baresip.Options{}), phone(t, 1, baresip.Options{})}
	for _, p := range phones {
		dialIn(t, ctx, n, p, "1111111")
	}
	calls := live(t, ctx, n, "both are in", func(calls []v1.LiveCall) bool {
		return len(calls) == 2 && calls[0].ConferenceID != "" && calls[1].ConferenceID != ""
	})
	conf := calls[0].ConferenceID
	it := mustPost(t, ctx, n, "/conferences/"+conf+"/streams", "", fmt.Sprintf(`{"url":%q,"name":"Minutes","mixType":"speakers"}`, p.ws("/audio"))).ParticipantID
	s := p.stream()
	s.says(conf)
	for nth, call := range calls {
		s.hears(nth, 8000, func(frame []byte) []int16 {
			if audio, is := strings.CutPrefix(string(frame), call.ParticipantID); is {
				return linear([]byte(audio))
			}
			return nil
		})
	}
	w.hearsOver(ctx, phones[0], 1, prompt.RecordingStarted)
	s.sings(5, 8000, time.Minute)
	hearsExactly(t, ctx, phones[0], 6, 1, 5)
	show(t, ctx, n, func(s shown) bool { return len(s.Participants) == 3 && s.Participants[2].ParticipantID == it }, conf)
	command(t, ctx, n, "conferences", "mute", conf, "Minutes")
	hearsExactly(t, ctx, phones[0], 6, 1)
	for _, p := range phones {
		must(t, p.Hangup(ctx))
	}
	for _, _, err := s.Read(); err != socket.ErrClosed; _, _, err = s.Read() {
		must(t, err)
	}
	if records := charges(t, func(args ...string) string { return command(t, ctx, n, args...) }, 2); len(records) != 2 {
		t.Errorf("the records: %+v", records)
	}
}

// The example that transcribes a conference, with a real recognizer.
func TestMinutesOfAConference(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.Flite, tools.Pocketsphinx)
	t.Parallel()
	ctx, dir := within(t, 3*time.Minute), t.TempDir()
	example, file, address := filepath.Join(dir, "minutes"), filepath.Join(dir, "said.wav"), loopback.Address(loopback.Ports(t, 1))
	must(t, exec.CommandContext(ctx, "go", "build", "-o", example, "../examples/minutes").Run())
	must(t, exec.CommandContext(ctx, "flite", "-voice", "slt", "-t", "Good morning. The meeting is about the new office.", "-o", file).Run())
	said, err := tone.ReadWAV(file)
	must(t, err)
	minutes := process.Start(t, process.Command{Name: "minutes", Path: example, Args: []string{"--listen", address}})
	must(t, minutes.Poll(ctx, func() error { return listens(address) }))
	n := startRun(t, ctx, localAppFlags(t)...)
	addRoom(t, ctx, n, "Weekly", "1111111", "2222222")
	dialIn(t, ctx, n, baresip.Start(t, baresip.Options{Codecs: []baresip.Codec{baresip.G722}, Speaks: tone.Join(said, tone.Silence(said.Rate, 2*time.Second))}), "1111111")
	call := live(t, ctx, n, "it is in", func(calls []v1.LiveCall) bool { return len(calls) == 1 && calls[0].ConferenceID != "" })[0]
	mustPost(t, ctx, n, "/conferences/"+call.ConferenceID+"/streams", "", `{"url":"ws://`+address+`","name":"Minutes","mixType":"speakers","sampleRate":16000}`)
	t.Log(await(t, ctx, "it is written down", func() (string, bool) {
		text := minutes.Tail(10)
		return text, strings.Contains(text, call.ParticipantID+" good morning") && strings.Contains(text, "meeting")
	}))
}

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/stt"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tone/speech"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// caption is a caption.added that a reader has got.
type caption struct {
	events.Caption
	Arrived time.Time
}

// captionAfter waits for a caption of a speaker that has some text, and has arrived after a time.
func (r *reader) captionAfter(since time.Time, speaker, text string) caption {
	r.Helper()
	var found caption
	await(r.T, r.ctx, fmt.Sprintf("%s says %q", speaker, text), func() (all []string, _ bool) {
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, e := range r.got {
			found.Arrived = e.Timestamp.Add(e.Late)
			must(r.T, json.Unmarshal(e.Data, &found.Caption))
			if found.Arrived.After(since) && strings.Contains(found.Caller, speaker) && strings.Contains(found.Text, text) {
				return nil, true
			}
			all = append(all, found.Caller+": "+found.Text)
		}
		return all[max(len(all)-10, 0):], false
	})
	return found
}

// transcriptWith waits until the only transcript has some texts.
func transcriptWith(t *testing.T, ctx context.Context, n *node.Node, format string, texts ...string) string {
	t.Helper()
	return await(t, ctx, fmt.Sprintf("one transcript has %q", texts), func() (string, bool) {
		var list []v1.Transcript
		must(t, n.Read(ctx, &list, "transcripts", "list"))
		if len(list) != 1 {
			return fmt.Sprint(list), false
		}
		file := command(t, ctx, n, "transcripts", "download", list[0].ID, "--format", format)
		return file, !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(file, text) })
	})
}

// lightCaller calls with a tone that can be switched at a known instant.
func lightCaller(t *testing.T, ctx context.Context, n *node.Node, number, code string, nth int) *caller.Call {
	t.Helper()
	c, err := crowd(t).Call(ctx, caller.Dial{
		To: netip.MustParseAddrPort(n.SIP()), Number: number, From: fmt.Sprint("caller", nth), Keys: code + "#", Tone: int(tone.Caller(nth)),
	})
	must(t, err)
	return c
}

// Captions from the CLI to the event stream, the transcript and the bill. The recognizer dies on the way.
func TestCaptions(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	primary, fallback := stt.Start(t), stt.Start(t)
	n := startRun(t, ctx, "--recognizer", primary.WebSocket(), "--recognizer-fallback", fallback.WebSocket())
	addRoom(t, ctx, n, "Weekly", operatorCode, "7654321")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.20", "--service", "transcription", "--first", "60")
	r := follow(t, ctx, "caption", n)
	lightCaller(t, ctx, n, number, operatorCode, 0)
	lightCaller(t, ctx, n, number, operatorCode, 1)
	entered(t, ctx, n, 2)
	command(t, ctx, n, "conferences", "mute", "Weekly", "caller1")

	command(t, ctx, n, "conferences", "captions", "Weekly", "on", "--language", "de")
	first := r.captionAfter(time.Time{}, "caller0", stt.Text(0))
	primary.Close()
	second := r.captionAfter(time.Now(), "caller0", stt.Text(0))
	for fallback.SentAt(second.Text).IsZero() {
		second = r.captionAfter(second.Arrived, "caller0", stt.Text(0))
	}
	if primary.Heard(1) || fallback.Heard(1) || fallback.Last().Language != "de-DE" {
		t.Errorf("a muted caller was sent to a recognizer, or the language is wrong: %+v", fallback.Last())
	}
	await(t, ctx, "the status has an alarm", func() (string, bool) {
		out, _ := n.Command(ctx, "status") // it fails while there is one
		return out, strings.Contains(out, "Speech recognition fails")
	})
	command(t, ctx, n, "conferences", "end", "Weekly")
	transcriptWith(t, ctx, n, "vtt", "WEBVTT", "<v caller0>"+first.Text+"\n", "<v caller0>"+second.Text+"\n")
	records := await(t, ctx, "three records", func() (list []v1.XDR, _ bool) {
		must(t, n.Read(ctx, &list, "xdrs", "list"))
		return list, len(list) == 3
	})
	records = slices.DeleteFunc(records, func(x v1.XDR) bool { return x.Service != "transcription" })
	if len(records) != 1 || records[0].Caller != "caller0" || records[0].Amount.String() != "0.20" {
		t.Errorf("%+v", records)
	}
	must(t, n.AwaitMetric(ctx, "conclave_recognizer_sessions", nil, func(v float64) bool { return v == 0 }))
}

// A moderator starts captions on the page, and phones are told. A recognizer that hangs leaves audio alone. The portal finds the text.
func TestMeetingPageCaptions(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	server, words := stt.Start(t), loadWords(t)
	n := node.Start(t, node.Options{Flags: flags{"--recognizer", server.WebSocket()}})
	must(t, n.WaitReady(ctx))
	early, late := silent(t, "early"), silent(t, "late")
	dialIn(t, ctx, n, early, guestCode)
	b := browser.Speaking(t, tone.Caller(1))
	b.Open(linkTo(t, ctx, n, "Demo room", "--name", "Ann", "--role", "host"))
	b.Click("main", "Join")
	b.Click("main", "Moderation")
	activate(b, "#switch-captions")
	b.Shows("Transcribing", "Ann (you): "+stt.Text(1))
	words.hears(ctx, early, prompt.CaptionsStarted)
	dialIn(t, ctx, n, late, guestCode)
	words.hears(ctx, late, prompt.IsTranscribed)
	dialIn(t, ctx, n, phone(t, 2, baresip.Options{}), guestCode)
	b.Shows("caller2: " + stt.Text(2))
	b.Click("main", "Hide captions")
	b.Hides("caller2: ")

	server.Set(stt.Hangs)
	must(t, early.Hears(ctx, tone.Caller(2), 3*time.Second))
	activate(b, "#switch-captions")
	b.Hides("Transcribing")
	words.hears(ctx, late, prompt.CaptionsStopped)

	b.Open(n.API() + "/console/#/transcripts")
	b.Type("input[type=search]", "no such words")
	b.Shows("Nothing matches")
	b.Reload()
	b.Type("input[type=search]", "TONE 2")
	b.Click("main", "Demo room")
	b.Shows("Transcript of Demo room", "caller2", stt.Text(2), "Download WebVTT")
}

// With a real recognizer. It shows that the right audio reaches it under the right name, and says nothing about accuracy.
func TestCaptionsWithPocketSphinx(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.Pocketsphinx)
	ctx := within(t, 5*time.Minute)
	n := startRun(t, ctx, "--recognizer", "pocketsphinx_continuous -infile /dev/stdin -logfn /dev/null", "--recognizer-timeout", "1m")
	addRoom(t, ctx, n, "Weekly", operatorCode, "7654321", "--captions", "always")
	r := follow(t, ctx, "caption", n)
	texts := map[string]string{"ann": "The weather is beautiful this morning.", "bob": "We need more money for the project."}
	for name, text := range texts {
		said := tone.Join(tone.Silence(16000, 8*time.Second), speech.Say(t, 16000, text))
		p := baresip.Start(t, baresip.Options{Name: name, Speaks: said, Codecs: []baresip.Codec{baresip.G722}})
		must(t, p.Call(ctx, number, n.SIP()))
		must(t, p.SendDigits(ctx, operatorCode+"#"))
	}
	ann, bob := r.captionAfter(time.Time{}, "ann", "morning"), r.captionAfter(time.Time{}, "bob", "project")
	text := transcriptWith(t, ctx, n, "txt", "ann: "+ann.Text, "bob: "+bob.Text)
	for line := range strings.Lines(text) {
		if strings.Contains(line, "ann: ") && strings.Contains(line, "project") ||
			strings.Contains(line, "bob: ") && strings.Contains(line, "morning") {
			t.Errorf("the wrong speaker: %s", line)
		}
	}
	t.Log(text)
}

// collectCaptions makes the page client host keep each final caption's time of arrival.
const collectCaptions = `host.captions = {};
	host.line.addEventListener('captions', ({ detail }) => { for (const c of detail) if (c.final) host.captions[c.text] = Date.now() })`

// The page and one speaker are at other nodes than the focus, which is killed with the other speaker's call. One is at an edge, which
// relays it until the captions start.
func TestCaptionsOutliveTheFocus(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 6*time.Minute)
	server := stt.Start(t)
	c := startClusterWith(t, ctx, flags{"--recognizer", server.WebSocket()}, []string{"a1", "a2", "edge"}, []string{"b1"})
	b1 := c.nodes["b1"]
	command(t, ctx, c.nodes["a1"], "rooms", "edit", "Weekly", "--video=false")
	c.call(0, "edge")
	focus, _ := c.focus("edge", "a1", "a2")
	c.call(1, focus)
	h, r := openPageClient(t, linkTo(t, ctx, b1, "Weekly")), follow(t, ctx, "caption", b1)
	h.Evaluate("join('host', '7654321');" + collectCaptions)
	h.Holds("host.count == 3 && host.self.canCaption")
	h.Evaluate("host.send({do: 'captions', on: true})")
	var texts []string
	bothAreCaptioned := func() {
		for nth, now := 0, time.Now(); nth < 2; nth++ {
			text := r.captionAfter(now.Add(time.Second), fmt.Sprint("caller", nth), stt.Text(nth)).Text
			texts = append(texts, text+"\n")
			const shown = "Object.entries(host.captions).some(([text, at]) => text.startsWith(%q) && at > %d)"
			h.Holds(fmt.Sprintf(shown, stt.Text(nth), now.UnixMilli()))
		}
	}
	bothAreCaptioned()
	transcriptWith(t, ctx, b1, "txt", texts...)
	c.nodes[focus].Kill9()
	bothAreCaptioned()
	transcriptWith(t, ctx, b1, "txt", texts...)
}

// Logs the delay that Conclave adds, with a recognizer that answers at once. Reader and page are at another node than the speaker.
func TestCostOfCaptionsInTime(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 6*time.Minute)
	server := stt.Start(t)
	c := startClusterWith(t, ctx, flags{"--recognizer", server.WebSocket()}, []string{"a1", "a2", "a3"})
	near, far := c.nodes["a1"], c.nodes["a2"]
	command(t, ctx, near, "rooms", "edit", "Weekly", "--captions", "always")
	h, r := openPageClient(t, linkTo(t, ctx, far, "Weekly")), follow(t, ctx, "caption", far)
	h.Evaluate("join('host', '7654321');" + collectCaptions + "; window.delays = []")
	h.Holds("host.self.captions")
	speaker := lightCaller(t, ctx, near, operatorNumber, operatorCode, 0)
	r.captionAfter(time.Time{}, "caller0", stt.Text(0))
	var toServer, toReader []time.Duration
	for range 30 {
		speaker.Mute(true)
		must(t, near.AwaitMetric(ctx, "conclave_recognizer_sessions", nil, func(v float64) bool { return v == 0 }))
		began := time.Now()
		speaker.Mute(false)
		got := r.captionAfter(began, "caller0", stt.Text(0))
		toServer, toReader = append(toServer, server.SentAt(got.Text).Sub(began)), append(toReader, got.Arrived.Sub(began))
		h.Holds(fmt.Sprintf("host.captions[%q] && delays.push(host.captions[%[1]q] - %d)", got.Text, began.UnixMilli()))
	}
	var toPage []time.Duration
	h.Evaluate("document.body.textContent = JSON.stringify(delays.map(ms => ms * 1e6))")
	must(t, json.Unmarshal([]byte(h.Read("body")), &toPage))
	for to, delays := range map[string][]time.Duration{"recognizer": toServer, "event reader": toReader, "meeting page": toPage} {
		slices.Sort(delays)
		t.Logf("measured: from the first sound to the %s: median %v, worst %v", to,
			delays[len(delays)/2].Round(time.Millisecond), slices.Max(delays).Round(time.Millisecond))
	}
}

func TestSpeechInputAndVoiceMailText(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	server := stt.Start(t)
	n := startRun(t, ctx, append(flags{"--recognizer", server.WebSocket()}, localAppFlags(t)...)...)
	p := startProgram(t, ctx, map[string]string{
		"/":      `[{"verb": "gather", "input": ["speech"], "actionHook": "/heard", "recognizer": {"language": "es", "hints": ["sí"]}}]`,
		"/heard": `[{"verb": "transcribe", "transcriptionHook": "/text"}]`,
		"/text":  `[{"verb": "hangup"}]`,
	})
	routeToApp(t, ctx, n, "conf1234", "4930111", "--url", p.http("/"))
	must(t, phone(t, 0, baresip.Options{}).Call(ctx, "4930111", n.SIP()))
	p.awaitHook("/heard", "reason", "speechDetected", "speech", stt.Text(0), "speech", "language_code:es")
	p.awaitHook("/text", "speech", stt.Text(0))
	await(t, ctx, "one record of the transcription", func() (list []v1.XDR, _ bool) {
		must(t, n.Read(ctx, &list, "xdrs", "list"))
		return list, len(list) == 2 && slices.ContainsFunc(list, func(x v1.XDR) bool { return x.Service == "transcription" })
	})

	addMailboxUsers(t, ctx, n, "conf1234")
	ann := deskPhone(t, ctx, 1, "ann", n.SIP(), baresip.Options{})
	leaveMessage(t, ctx, ann, n)
	must(t, ann.Hangup(ctx))
	await(t, ctx, "the message has its text", func() (string, bool) {
		out := command(t, ctx, n, "voicemail", "list", "bob")
		return out, strings.Contains(out, stt.Text(1))
	})
}

// A dial transcribes both parties, at an edge that is then killed. A callee that leaves the dial is no longer transcribed.
func TestSpeechOfBothPartiesOfADial(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	server := stt.Start(t)
	c := startClusterWith(t, ctx, append(flags{"--recognizer", server.WebSocket()}, localAppFlags(t)...), []string{"inside1", "edge1", "edge2"})
	n, p := c.nodes["inside1"], startProgram(t, ctx, map[string]string{
		"/": `[{"verb": "dial", "target": [{"type": "phone", "number": "+49891234567"}], "referHook": "/refer",
			"transcribe": {"transcriptionHook": "/text", "recognizer": {"language": "de"}}}]`,
		"/refer": `[{"verb": "play", "url": "/tone/5", "loop": 0}]`,
	})
	routeToApp(t, ctx, n, "acme-1", "4930111", "--url", p.ws("/"))
	ann, bob := phone(t, 0, baresip.Options{}), outside(t, ctx, n, "acme-1", "49891234567", 1, true)
	must(t, ann.Call(ctx, "4930111", c.nodes["edge1"].SIP()))
	anns := p.call("/", ann.Name())
	bothAreTranscribed := func() {
		p.mu.Lock()
		p.heard = nil
		p.mu.Unlock()
		for nth := range 2 {
			p.awaitHook("/text", "call_sid", anns, "speech", stt.Text(nth), "speech", fmt.Sprint("channel_tag:", nth+1), "speech", "language_code:de")
		}
	}
	bothAreTranscribed()
	c.nodes["edge1"].Kill9()
	p.awaitHook("session:reconnect", "call_sid", anns)
	inConference(t, ctx, n, 2)
	talk(t, ctx, ann, 0, bob, 1)
	bothAreTranscribed()

	must(t, ann.Transfer(ctx, "sip:survey@example.com"))
	must(t, bob.Hears(ctx, tone.Caller(5), 500*time.Millisecond))
	for _, name := range []string{"inside1", "edge2"} {
		must(t, c.nodes[name].AwaitMetric(ctx, "conclave_recognizer_sessions", nil, func(v float64) bool { return v == 0 }))
	}
	must(t, bob.Hangup(ctx))
	noCalls(t, ctx, n)
	must(t, c.nodes["edge1"].StartAgain())
	must(t, c.nodes["edge1"].WaitReady(ctx))
	c.balanced()
}

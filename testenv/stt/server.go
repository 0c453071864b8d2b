package stt

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/conclave-voice/conclave/testenv/tone"
)

const (
	rate      = 16000
	window    = 20 * time.Millisecond
	wavHeader = 44
	tones     = 9
	// audible is in dBFS.
	audible = -32
)

// Behaviour is how a server treats audio with a tone. Silence is always answered well, so a node's probes pass.
type Behaviour int

const (
	// Works gives a final result as soon as a stream has a tone, and then one a second with an interim result halfway.
	Works Behaviour = iota
	// Hangs never answers.
	Hangs
	// Fails answers with an error.
	Fails
	// NeverFinal streams only interim results.
	NeverFinal
	// Slow holds back the results of a stream until Release.
	Slow
	// WarmsUp drops the audio of a stream's first WarmUp, as an adapter does that is still connecting to its vendor.
	WarmsUp
)

// WarmUp is the time of WarmsUp.
const WarmUp = 300 * time.Millisecond

// Request is a client's parameters, without the audio.
type Request struct {
	Authorization, Language, Model string
	Hints                          []string
}

// Server is a recognizer on loopback.
type Server struct {
	server           *httptest.Server
	closed, released chan struct{}

	mu          sync.Mutex
	behaviour   Behaviour
	sent        map[string]time.Time
	last        Request
	connections int
}

// Start starts a server that ends with the test.
func Start(t testing.TB) *Server {
	s := &Server{closed: make(chan struct{}), released: make(chan struct{}), sent: map[string]time.Time{}}
	s.server = httptest.NewServer(http.HandlerFunc(s.serve))
	t.Cleanup(s.Close)
	return s
}

// Close stops the server, and ends its sessions.
func (s *Server) Close() {
	select {
	case <-s.closed:
	default:
		close(s.closed)
		s.server.Close()
	}
}

// WebSocket and HTTP return the URL of each protocol.
func (s *Server) WebSocket() string { return "ws" + strings.TrimPrefix(s.server.URL, "http") }
func (s *Server) HTTP() string      { return s.server.URL + "/v1/audio/transcriptions" }

// Set changes the behaviour.
func (s *Server) Set(b Behaviour) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.behaviour = b
}

// Release sends the results that Slow has held back. Call it once.
func (s *Server) Release() { close(s.released) }

// SentAt returns when the server made a text, or zero if it did not.
func (s *Server) SentAt(text string) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sent[text]
}

// Heard reports whether the server has got the nth caller's tone.
func (s *Server) Heard(n int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for text := range s.sent {
		if strings.HasPrefix(text, Text(n)) {
			return true
		}
	}
	return false
}

// Connections counts the streams so far.
func (s *Server) Connections() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.connections
}

// Last returns the latest request whose audio had a tone.
func (s *Server) Last() Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

// Text is how the texts for the nth caller's tone begin.
func Text(n int) string { return fmt.Sprintf("tone %d #", n) }

// recognize returns "" for audio without a tone.
func (s *Server) recognize(r Request, audio []byte) (text string, b Behaviour) {
	pcm := make([]int16, len(audio)/2)
	_, _ = binary.Decode(audio, binary.LittleEndian, pcm) // the lengths agree
	var frequencies []float64
	for n := range tones {
		frequencies = append(frequencies, tone.Caller(n))
	}
	loudest, level := -1, float64(audible)
	for _, l := range tone.Levels(pcm, rate, window, frequencies...) {
		if peak := slices.Max(l.Tones); peak > level && peak > l.RMS-1 { // not the smeared edge of a tone
			loudest, level = slices.Index(l.Tones, peak), peak
		}
	}
	if loudest < 0 {
		return "", Works
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	text = fmt.Sprint(Text(loudest), len(s.sent))
	s.sent[text], s.last = time.Now(), r
	return text, s.behaviour
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	request := Request{Authorization: r.Header.Get("Authorization")}
	if r.Header.Get("Upgrade") != "" {
		s.serveStream(w, r, request)
		return
	}
	file, _, err := r.FormFile("file")
	var wav []byte
	if err == nil {
		wav, err = io.ReadAll(file)
	}
	if err != nil || len(wav) < wavHeader || string(wav[:4]) != "RIFF" {
		http.Error(w, "no WAV file", http.StatusBadRequest)
		return
	}
	request.Language, request.Model, request.Hints = r.FormValue("language"), r.FormValue("model"), r.Form["prompt"]
	switch text, b := s.recognize(request, wav[wavHeader:]); b {
	case Hangs:
		select {
		case <-r.Context().Done():
		case <-s.closed:
		}
	case Fails:
		http.Error(w, "out of memory", http.StatusInternalServerError)
	default:
		_ = json.NewEncoder(w).Encode(map[string]string{"text": text}) // the client may have left
	}
}

// serveStream drops what is pending at stop, as jambonz's own adapters do.
func (s *Server) serveStream(w http.ResponseWriter, r *http.Request, request Request) {
	conn, _, _, err := ws.UpgradeHTTP(r, w)
	if err != nil {
		return
	}
	done := make(chan struct{})
	defer close(done)
	s.mu.Lock()
	opened, warmsUp := time.Now(), s.behaviour == WarmsUp
	s.connections++
	s.mu.Unlock()
	go func() {
		defer conn.Close()
		select {
		case <-done:
		case <-s.closed:
		}
	}()
	var start struct {
		Type, Language, Format, Encoding string
		SampleRateHz                     int
		Options                          struct{ Hints []string }
	}
	message, err := wsutil.ReadClientText(conn)
	if err != nil || json.Unmarshal(message, &start) != nil || start.Type+start.Format+start.Encoding != "startrawLINEAR16" ||
		start.SampleRateHz != rate {
		return
	}
	request.Language, request.Hints = start.Language, start.Options.Hints
	for due, results, hangs := 0, 0, false; ; {
		audio, op, err := wsutil.ReadClientData(conn)
		if err != nil || op == ws.OpText && !hangs {
			return
		}
		if warmsUp && time.Since(opened) < WarmUp {
			continue
		}
		if due -= len(audio) / 2; due > 0 {
			continue
		}
		text, b := s.recognize(request, audio)
		if hangs = hangs || b == Hangs; text == "" || hangs {
			continue
		}
		reply := map[string]any{"type": "transcription", "is_final": results%2 == 0 && b != NeverFinal, "channel": 1,
			"language": start.Language, "alternatives": []any{map[string]any{"transcript": text, "confidence": 0.9}}}
		if b == Fails {
			reply = map[string]any{"type": "error", "error": "out of memory"}
		}
		if b == Slow {
			select {
			case <-s.released:
			case <-s.closed:
			}
		}
		message, _ := json.Marshal(reply)
		_ = wsutil.WriteServerText(conn, message) // the next read fails too
		due, results = rate/2, results+1
	}
}

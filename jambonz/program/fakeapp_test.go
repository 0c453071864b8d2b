package program

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gobwas/ws"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
)

// Besides verbs, a hook of the fake application can have an HTTP status as its response, or this.
const neverResponds = "never responds"

// fakeApp is the customer's server: hooks, sound files, speech and WebSockets, all in memory.
// Hooks whose path begins with /status go into the node's notifications, the others into its actions.
type fakeApp struct {
	node *testNode

	mu       sync.Mutex
	hooks    map[string]string // responses by path, and by host and path for other hosts than app.test
	requests []request
	down     bool // it accepts no WebSockets
	sockets  chan *appSocket
}

type request struct {
	*http.Request
	body []byte
}

func (a *fakeApp) RoundTrip(r *http.Request) (*http.Response, error) {
	body := []byte{}
	if r.Body != nil {
		body, _ = io.ReadAll(r.Body)
	}
	var data object
	_ = json.Unmarshal(body, &data) // a GET has none
	w := httptest.NewRecorder()
	switch {
	case r.URL.Host == "speech.test":
		voice, _ := data["voice"].(string)
		a.node.sounds.serve(w, strings.TrimSuffix(fmt.Sprint(data["input"], " by ", voice), " by "))
	case path.Ext(r.URL.Path) == ".wav":
		a.node.sounds.serve(w, strings.TrimPrefix(r.URL.Host+r.URL.Path, "app.test/"))
	default:
		response := a.hook(request{r, body}, data)
		if status, err := strconv.Atoi(response); err == nil {
			w.WriteHeader(status)
		} else if response == neverResponds {
			<-r.Context().Done()
			return nil, r.Context().Err()
		}
		w.WriteString(response)
	}
	return w.Result(), nil
}

func (a *fakeApp) hook(r request, data object) (response string) {
	name := strings.TrimPrefix(r.URL.Host+r.URL.Path, "app.test")
	switch {
	case name == "/status" && data["error"] == nil:
		a.node.notifications.add(fmt.Sprint(data["call_sid"], " ", data["call_status"], " ", data["sip_status"], describe(data)))
	case strings.HasPrefix(name, "/status"):
		a.node.notifications.add(name + describe(data))
	default:
		a.node.actions.add("hook " + name + describe(data))
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.requests = append(a.requests, r)
	return a.hooks[name]
}

func (a *fakeApp) setHook(name, response string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.hooks[name] = response
}

func (a *fakeApp) request(i int) request {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.requests[i]
}

// describe lists a message's fields, without those that every message or every new call has.
func describe(data object) (text string) {
	common := Facts(callinfo.Call{Parent: "any"})
	common["sip"], common["defaults"] = nil, nil
	for _, key := range slices.Sorted(maps.Keys(data)) {
		if _, is := common[key]; !is {
			text += fmt.Sprintf(" %s=%v", key, data[key])
		}
	}
	return text
}

// soundServer serves sounds of one second. Each has its own level, by which identify recognizes it.
type soundServer struct {
	mu    sync.Mutex
	names []string
}

const levelStep = 1000

func (s *soundServer) serve(w http.ResponseWriter, name string) {
	if strings.HasPrefix(name, "missing") {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.names = append(s.names, name)
	w.Write(soundfile.WAV(slices.Repeat([]int16{int16(levelStep * len(s.names))}, prompt.Wideband), prompt.Wideband, true))
}

func (s *soundServer) identify(sound mixer.Sound) (name string, length time.Duration) {
	if b, is := sound.(builtIn); is {
		return b.name, b.length
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	pcm := sound.PCM(prompt.Wideband)
	level := math.Round(float64(pcm[len(pcm)/2]) / levelStep)
	return s.names[int(level)-1], time.Duration(len(pcm)) * time.Second / prompt.Wideband
}

// builtIn is a prompt or the music of the node.
type builtIn struct {
	name   string
	length time.Duration
}

func (builtIn) PCM(int) []int16 { return nil }

// appSocket is the application's end of a WebSocket.
type appSocket struct {
	conn     net.Conn
	path     string
	protocol string
	received chan string // text messages; audio as "N bytes"; at last "closed CODE"
}

func (a *fakeApp) setDown(down bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.down = down
}

func (a *fakeApp) dial(_ context.Context, _, address string) (net.Conn, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.down || strings.HasPrefix(address, "down.test") {
		return nil, errors.New("connection refused")
	}
	client, server := net.Pipe()
	s := &appSocket{conn: server, received: make(chan string, 1000)}
	go func() {
		defer server.Close()
		handshake, err := ws.Upgrader{
			Protocol:  func([]byte) bool { return true },
			OnRequest: func(uri []byte) error { s.path = string(uri); return nil },
		}.Upgrade(server)
		s.protocol = handshake.Protocol
		if err == nil {
			a.sockets <- s
			s.read()
		}
	}()
	return client, nil
}

func (s *appSocket) read() {
	for {
		header, err := ws.ReadHeader(s.conn)
		if err != nil {
			return
		}
		frame := ws.Frame{Header: header, Payload: make([]byte, header.Length)}
		if _, err := io.ReadFull(s.conn, frame.Payload); err != nil {
			return
		}
		switch frame = ws.UnmaskFrameInPlace(frame); frame.Header.OpCode {
		case ws.OpPing:
			s.write(ws.NewPongFrame(nil))
		case ws.OpBinary:
			s.received <- fmt.Sprint(len(frame.Payload), " bytes")
		case ws.OpText:
			s.received <- string(frame.Payload)
		case ws.OpClose:
			code, _ := ws.ParseCloseFrameData(frame.Payload)
			s.received <- fmt.Sprint("closed ", code)
			return
		}
	}
}

func (s *appSocket) write(f ws.Frame) { _, _ = s.conn.Write(ws.MustCompileFrame(f)) }
func (s *appSocket) send(text string) { s.write(ws.NewTextFrame([]byte(text))) }

func (s *appSocket) ack(m socketMessage, verbs string) {
	s.send(fmt.Sprintf(`{"type": "ack", "msgid": %q, "data": %s}`, m.ID, cmp.Or(verbs, "[]")))
}

// socketMessage is a message of the session to the application.
type socketMessage struct {
	Type, Hook string
	ID         string `json:"msgid"`
	Data       object
}

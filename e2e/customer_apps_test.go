package e2e

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Helpers for tests of applications: a customer's application and API client.

// localAppFlags returns the flags of a node whose customers' applications run on this machine.
func localAppFlags(t *testing.T) flags {
	t.Helper()
	tools.Need(t, tools.Espeak)
	return flags{"--webhook-private", "--speech", "espeak-ng --stdout -v {language}"}
}

// customerApp answers each hook with fixed verbs, by HTTP and by WebSocket. /tone/N is a file with the nth caller's tone, and WebSockets
// to /audio are handed to the test.
type customerApp struct {
	*testing.T
	ctx    context.Context
	server *httptest.Server
	audio  chan *socket.Conn

	mu      sync.Mutex
	verbs   map[string]string
	heard   []hookMessage
	sockets map[string]*socket.Conn // by call
}

// hookMessage is a message to an application. If it has no hook, Hook is its type.
type hookMessage struct {
	Hook string
	Data map[string]any
}

func startProgram(t *testing.T, ctx context.Context, verbs map[string]string) *customerApp {
	p := &customerApp{T: t, ctx: ctx, verbs: verbs, audio: make(chan *socket.Conn, 8), sockets: map[string]*socket.Conn{}}
	p.server = httptest.NewServer(p)
	t.Cleanup(p.server.Close)
	return p
}

func (p *customerApp) http(path string) string { return p.server.URL + path }
func (p *customerApp) ws(path string) string   { return "ws" + strings.TrimPrefix(p.http(path), "http") }

func (p *customerApp) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if nth, is := strings.CutPrefix(r.URL.Path, "/tone/"); is {
		n, _ := strconv.Atoi(nth)
		w.Write(soundfile.WAV(tone.Sine(8000, tone.Caller(n), -20, 3*time.Second).Samples, 8000, true))
		return
	}
	if r.Header.Get("Upgrade") != "" {
		if conn, err := socket.Accept(w, r, 1<<20); err == nil && r.URL.Path == "/audio" {
			p.Cleanup(conn.Close)
			p.audio <- conn
		} else if err == nil {
			p.converse(conn, r.URL.Path)
		}
		return
	}
	m := hookMessage{Hook: r.URL.Path}
	body, _ := io.ReadAll(r.Body)
	if err := json.Unmarshal(body, &m.Data); err != nil {
		p.Errorf("%s was told %s", m.Hook, body)
	}
	switch answer := p.take(m); answer {
	case "fail":
		w.WriteHeader(http.StatusInternalServerError)
	case "hang":
		<-r.Context().Done()
	default:
		io.WriteString(w, answer)
	}
}

func (p *customerApp) converse(conn *socket.Conn, path string) {
	defer conn.Close()
	for {
		text, _, err := conn.Read()
		var m struct {
			hookMessage
			Type, MsgID string
			Call        string `json:"call_sid"`
		}
		if err != nil || json.Unmarshal(text, &m) != nil {
			return
		}
		m.Hook = cmp.Or(m.Hook, m.Type)
		if m.Type == "session:new" {
			m.Hook = path
		}
		p.mu.Lock()
		p.sockets[m.Call] = conn
		p.mu.Unlock()
		conn.WriteText(fmt.Appendf(nil, `{"type":"ack","msgid":%q,"data":%s}`, m.MsgID, cmp.Or(p.take(m.hookMessage), "[]")))
	}
}

func (p *customerApp) take(m hookMessage) (verbs string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.heard = append(p.heard, m)
	return p.verbs[m.Hook]
}

// awaitHook waits for a message to a hook with the given name and value pairs. Each message matches only once.
func (p *customerApp) awaitHook(hook string, with ...string) (data map[string]any) {
	p.Helper()
	await(p.T, p.ctx, fmt.Sprint("the program is told ", hook, with), func() ([]hookMessage, bool) {
		p.mu.Lock()
		defer p.mu.Unlock()
		i := slices.IndexFunc(p.heard, func(m hookMessage) bool {
			for pair := range slices.Chunk(with, 2) {
				if !strings.Contains(fmt.Sprint(m.Data[pair[0]]), pair[1]) {
					return false
				}
			}
			return m.Hook == hook
		})
		if i >= 0 {
			data = p.heard[i].Data
			p.heard = slices.Delete(p.heard, i, i+1)
		}
		return slices.Clone(p.heard), i >= 0
	})
	return data
}

// call waits until a caller reaches a hook, and returns the call's ID.
func (p *customerApp) call(hook, from string) string {
	p.Helper()
	return p.awaitHook(hook, "from", from)["call_sid"].(string)
}

func (p *customerApp) socket(call string) *socket.Conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sockets[call]
}

// command sends a command over a call's WebSocket.
func (p *customerApp) command(call, name, data string) {
	p.Helper()
	must(p.T, p.socket(call).WriteText(fmt.Appendf(nil, `{"type":"command","command":%q,"data":%s}`, name, data)))
}

// routeToApp routes a number to a new application of an account, whose calls cost 0.02 a minute.
func routeToApp(t *testing.T, ctx context.Context, n *node.Node, account, number string, application ...string) {
	t.Helper()
	command(t, ctx, n, append([]string{"applications", "add", "app " + number, "--account", account}, application...)...)
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.02", "--service", "incoming", "--first", "60", "--next", "60")
	command(t, ctx, n, "numbers", "add", number, "--application", "app "+number)
}

func apiOf(t *testing.T, n *node.Node) *client.Client {
	t.Helper()
	c, err := client.New(n.API(), n.Token())
	must(t, err)
	return c
}

// postAPI sends a request with an optional idempotency key, and returns the status and the body.
func postAPI(t *testing.T, ctx context.Context, n *node.Node, path, key, body string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, n.API()+"/api/v1"+path, strings.NewReader(body))
	must(t, err)
	req.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {key}}
	if n.Token() != "" {
		req.Header.Set("Authorization", "Bearer "+n.Token())
	}
	res, err := http.DefaultClient.Do(req)
	must(t, err)
	defer res.Body.Close()
	answer, err := io.ReadAll(res.Body)
	must(t, err)
	return res.StatusCode, string(answer)
}

// mustPost is postAPI for a request that must succeed.
func mustPost(t *testing.T, ctx context.Context, n *node.Node, path, key, body string) (done v1.Commanded) {
	t.Helper()
	status, answer := postAPI(t, ctx, n, path, key, body)
	if status >= 300 || json.Unmarshal([]byte(answer), &done) != nil {
		t.Fatalf("POST %s %s: %d %s", path, body, status, answer)
	}
	return done
}

// live waits until the live calls are as wanted.
func live(t *testing.T, ctx context.Context, n *node.Node, what string, wanted func([]v1.LiveCall) bool) []v1.LiveCall {
	t.Helper()
	return await(t, ctx, what, func() ([]v1.LiveCall, bool) {
		list, err := client.Get[v1.Live[v1.LiveCall]](ctx, apiOf(t, n), "/live-calls", nil)
		must(t, err)
		return list.Items, !list.Partial && wanted(list.Items)
	})
}

func noCalls(t *testing.T, ctx context.Context, n *node.Node) {
	t.Helper()
	live(t, ctx, n, "no call is left", func(calls []v1.LiveCall) bool { return len(calls) == 0 })
}

// waiting waits until an account's only queue has a number of callers, and returns the queue.
func waiting(t *testing.T, ctx context.Context, n *node.Node, account string, callers int) v1.Queue {
	t.Helper()
	return await(t, ctx, fmt.Sprint(callers, " callers wait"), func() (v1.Queue, bool) {
		list, err := client.Get[v1.Live[v1.Queue]](ctx, apiOf(t, n), client.Path("accounts", account, "queues"), nil)
		must(t, err)
		q := append(list.Items, v1.Queue{})[0]
		return q, q.Waiting == callers
	})
}

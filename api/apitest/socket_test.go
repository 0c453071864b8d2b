package apitest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/callcontrol"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/store"
)

// socketMessage has the fields of responses, heartbeats and events.
type socketMessage struct {
	controlsocket.Response
	Cursor string
	Data   json.RawMessage
}

type socketClient struct {
	*fixture
	conn *socket.Conn
}

func (f *fixture) dialSocket(protocol string, header http.Header) (*socket.Conn, error) {
	address, _ := url.Parse("ws" + strings.TrimPrefix(f.server.URL, "http") + rest.Prefix + callcontrol.SocketPath)
	conn, err := socket.Dial(f.Context(), nil, address, protocol, header, 1<<20)
	if err == nil {
		f.Cleanup(conn.Close)
	}
	return conn, err
}

func (f *fixture) openSocket(token string) socketClient {
	f.Helper()
	conn, err := f.dialSocket("", http.Header{"Authorization": {"Bearer " + f.tokens[token]}})
	f.must(err)
	return socketClient{f, conn}
}

// next skips heartbeats.
func (c socketClient) next() (m socketMessage) {
	c.Helper()
	for m.Type == "" || m.Type == "heartbeat" {
		text, _, err := c.conn.Read()
		c.must(err)
		c.must(json.Unmarshal(text, &m))
	}
	return m
}

// expect sends a command, given without its braces and request id, and returns the body of the response.
func (c socketClient) expect(status int, format string, args ...any) string {
	c.Helper()
	command := fmt.Sprintf(`{"requestId":"r",`+format+`}`, args...)
	c.must(c.conn.WriteText([]byte(command)))
	m := c.next()
	if m.Type != "response" || m.RequestID != "r" || m.Status != status {
		c.Errorf("%s gets %s %q with %d %s, want %d", command, m.Type, m.RequestID, m.Status, m.Body, status)
	}
	return string(m.Body)
}

func untilClosed(conn *socket.Conn) (err error) {
	for err == nil {
		_, _, err = conn.Read()
	}
	return err
}

func TestSocketCommandsAreRESTOperations(t *testing.T) {
	f := newFixture(t, false)
	c := f.openSocket("customer")
	_, remainder := f.ask("customer", http.MethodGet, rest.Prefix+"/live-calls?limit=5", "")
	if got := c.expect(http.StatusOK, `"command":"list-live-calls","params":{"limit":5}`); got != strings.TrimSpace(remainder) {
		t.Errorf("the socket lists %s, and REST %s", got, remainder)
	}

	hold := `"command":"hold-call","params":{"call":%q},"body":{"on":true},"idempotencyKey":"4711"`
	c.expect(http.StatusOK, hold, f.one.call.ID)
	f.openSocket("reader").expect(http.StatusForbidden, hold, f.one.call.ID)
	f.openSocket("other").expect(http.StatusNotFound, hold, f.one.call.ID)
	r := httptest.NewRequest(http.MethodPost, rest.Prefix+"/calls/"+string(f.one.call.ID)+"/hold", strings.NewReader(`{"on":true}`))
	r.Header = http.Header{"Authorization": {"Bearer " + f.tokens["customer"]}, "Idempotency-Key": {"4711"}}
	f.handler.ServeHTTP(httptest.NewRecorder(), r)
	c.expect(http.StatusOK, strings.Replace(hold, "4711", "4712", 1), f.one.call.ID)
	if k := f.calls.commands; len(k) != 3 || k[0].Key != k[1].Key || k[0].Key == k[2].Key || !k[0].On || k[0].By != k[1].By {
		t.Errorf("by socket, by REST and with another key, the call gets %+v", k)
	}
	refusal := regexp.MustCompile(`audit: operation=hold-call .* who=reader source=127.0.0.1:\d+ status=403`)
	if log := f.log.String(); !refusal.MatchString(log) {
		t.Errorf("the refusal is not in the audit log: %s", log)
	}

	for command, want := range map[string]struct {
		status int
		says   string
	}{
		`"command":"add-token"`:   {http.StatusNotImplemented, "unknown command"},
		`"command":"open-socket"`: {http.StatusNotImplemented, "unknown command"},
		`"command":"end-call"`:    {http.StatusUnprocessableEntity, "is missing"},
		`"command":"end-call","params":{"call":"../../tokens?x=%%#"}`:   {http.StatusNotFound, "call"},
		`"command":"end-call","params":{"call":{}}`:                     {http.StatusUnprocessableEntity, "must be a string"},
		`"command":"end-call","params":{"call":"x"},"body":{}`:          {http.StatusUnprocessableEntity, "no body"},
		`"command":"hold-call","params":{"call":"x"},"body":{"on":"1"}`: {http.StatusUnprocessableEntity, "body.on"},
		`"command":"list-live-calls","params":{"colour":"red"}`:         {http.StatusUnprocessableEntity, "colour"},
		`"command":"list-live-calls","idempotencyKey":"1"`:              {http.StatusUnprocessableEntity, "no idempotencyKey"},
		`"command":"list-live-calls","parameters":{}`:                   {http.StatusBadRequest, "parameters"},
		`"command":"list-live-calls"} {`:                                {http.StatusBadRequest, "text follows"},
		`"command":"subscribe","params":{"type":"weather"}`:             {http.StatusUnprocessableEntity, "weather"},
	} {
		if body := c.expect(want.status, command); !strings.Contains(body, want.says) {
			t.Errorf("%s gets %s", command, body)
		}
	}
	f.must(c.conn.WriteText([]byte("hello")))
	if m := c.next(); m.Status != http.StatusBadRequest || m.RequestID != "" {
		t.Errorf("%+v", m)
	}

	const burst = 100 // more than may run at a time
	for i := range burst {
		f.must(c.conn.WriteText(fmt.Appendf(nil, `{"requestId":"%d","command":"list-live-calls"}`, i)))
	}
	answered := map[string]bool{}
	for range burst {
		if m := c.next(); m.Status == http.StatusOK {
			answered[m.RequestID] = true
		}
	}
	if len(answered) != burst {
		t.Errorf("%d of %d commands succeed", len(answered), burst)
	}
}

func TestSocketSubscription(t *testing.T) {
	f := newFixture(t, false)
	hub := events.New(events.Config{Site: "here", Clock: clockwork.NewRealClock()})
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { hub.Run(ctx) })
	defer running.Wait()
	defer stop()
	f.config.Events, f.config.Clock = hub, clockwork.NewRealClock()
	f.server = httptest.NewServer(api.New(f.config))
	defer f.server.Close()
	emit := func(kind store.EventType, d tenantData, text string) {
		hub.Emit(kind, events.About{Customer: d.customer.ID}, text)
	}
	subscribe := func(c socketClient, params string) {
		c.expect(http.StatusNoContent, `"command":"subscribe","params":{%s}`, params)
		if m := c.next(); m.Type != string(events.TypeReady) {
			t.Fatalf("%+v", m)
		}
	}
	expectEvent := func(c socketClient, text string) (cursor string) {
		m := c.next()
		if string(m.Data) != `"`+text+`"` {
			t.Fatalf("got %s %s, want %s", m.Type, m.Data, text)
		}
		return m.Cursor
	}

	c := f.openSocket("reader")
	c.expect(http.StatusNotFound, `"command":"subscribe","params":{"customer":%q}`, f.two.customer.ID)
	subscribe(c, `"type":["call","presence"]`)
	emit(store.EventCallStarted, f.two, "of another customer")
	emit(store.EventQueueEntered, f.one, "queued")
	emit(store.EventCallStarted, f.one, "first")
	cursor := expectEvent(c, "first")
	c.expect(http.StatusOK, `"command":"list-live-calls"`)
	subscribe(c, `"type":"queue.left"`)
	emit(store.EventCallEnded, f.one, "second")
	emit(store.EventQueueLeft, f.one, "third")
	expectEvent(c, "third")
	c.expect(http.StatusNoContent, `"command":"unsubscribe"`)
	if n := hub.Stats().Readers; n != 0 {
		t.Errorf("%d readers are left", n)
	}

	again := f.openSocket("reader")
	subscribe(again, fmt.Sprintf(`"cursor":%q`, cursor))
	expectEvent(again, "second")
	expectEvent(again, "third")
	stop()
	if err := untilClosed(again.conn); !strings.Contains(err.Error(), "1001") {
		t.Errorf("when the event stream ends, a subscriber gets %v", err)
	}
}

func TestSocketCredentials(t *testing.T) {
	f := newFixture(t, false)
	session := auth.NewSecret()
	f.must(f.store.BeginSession(t.Context(), f.one.person, store.APIToken{ID: store.NewTokenID(), Name: "Ann", Hash: auth.HashToken(session),
		Role: store.TokenCustomer, CustomerID: f.one.customer.ID, PersonID: f.one.person.ID, CreatedAt: f.clock.Now(),
		ExpiresAt: f.clock.Now().Add(time.Hour)}))
	page := func(origin string) http.Header {
		return http.Header{"Cookie": {auth.SessionCookie + "=" + session}, "Origin": {origin}}
	}
	for status, header := range map[string]http.Header{"401": nil, "403": page("https://elsewhere.example")} {
		if _, err := f.dialSocket("", header); err == nil || !strings.Contains(err.Error(), status) {
			t.Errorf("want %s, got %v", status, err)
		}
	}
	portal, err := f.dialSocket("", page(f.server.URL))
	f.must(err)
	socketClient{f, portal}.expect(http.StatusOK, `"command":"end-call","params":{"call":%q}`, f.one.call.ID)

	browser, err := f.dialSocket("conclave.v1", http.Header{"Sec-WebSocket-Protocol": {"bearer." + f.tokens["reader"]}})
	f.must(err)
	c := socketClient{f, browser}
	c.expect(http.StatusOK, `"command":"list-live-calls"`)
	token, err := f.store.TokenByHash(t.Context(), auth.HashToken(f.tokens["reader"]))
	f.must(err)
	f.answers(http.StatusNoContent, "operator", http.MethodDelete, "/tokens/"+string(token.ID), "")
	c.expect(http.StatusUnauthorized, `"command":"list-live-calls"`)
	f.must(f.clock.BlockUntilContext(t.Context(), 2))
	f.clock.Advance(controlsocket.DefaultHeartbeat)
	if err := untilClosed(browser); !strings.Contains(err.Error(), "1001") {
		t.Errorf("a heartbeat after its token was removed, a client gets %v", err)
	}
	f.config.Sockets.Close()
	if err := untilClosed(portal); !strings.Contains(err.Error(), "1001") {
		t.Errorf("when the node stops, a client gets %v", err)
	}
}

func TestSocketHeartbeatAndTimeout(t *testing.T) {
	f := newFixture(t, true)
	f.config.Sockets = controlsocket.NewServer(controlsocket.Config{Heartbeat: 50 * time.Millisecond, Timeout: 200 * time.Millisecond,
		Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
	defer f.config.Sockets.Close()
	server := httptest.NewServer(api.New(f.config))
	defer server.Close()
	silent, err := net.Dial("tcp", server.Listener.Addr().String()) // it answers no ping
	f.must(err)
	defer silent.Close()
	fmt.Fprintf(silent, "GET %s HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"+
		"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Protocol: other, conclave.v1\r\n\r\n", rest.Prefix+callcontrol.SocketPath)
	f.must(silent.SetReadDeadline(time.Now().Add(30 * time.Second)))
	var got strings.Builder
	_, err = io.Copy(&got, silent)
	f.must(err)
	for _, want := range []string{"Protocol: conclave.v1\r\n", `{"type":"heartbeat","intervalSeconds":0.05}`} {
		if !strings.Contains(got.String(), want) {
			t.Errorf("%s is not in %q", want, &got)
		}
	}
}

// Every reference resolves, and a command's body has the schema of its operation, not an event's of the same name.
func TestAsyncAPIDescribesTheSocket(t *testing.T) {
	f := newFixture(t, false)
	documents := map[string]any{}
	for _, name := range []string{"asyncapi", "openapi"} {
		var document any
		_, text := f.ask("", http.MethodGet, rest.Prefix+"/"+name+".json", "")
		f.must(json.Unmarshal([]byte(text), &document))
		documents[name] = document
	}
	at := func(document, pointer string) any {
		value := documents[document]
		for _, name := range strings.Split(pointer, "/")[1:] {
			object, _ := value.(map[string]any)
			value = object[name]
		}
		return value
	}
	references := func(value any) (list []string) {
		text, _ := json.Marshal(value)
		for _, m := range regexp.MustCompile(`"\$ref":"([^"]+)"`).FindAllSubmatch(text, -1) {
			list = append(list, string(m[1]))
		}
		return list
	}
	for _, pointer := range references(documents["asyncapi"]) {
		if at("asyncapi", pointer) == nil {
			t.Errorf("%s leads nowhere", pointer)
		}
	}
	properties := func(document, pointer string) []string {
		object, _ := at(document, pointer+"/properties").(map[string]any)
		return slices.Sorted(maps.Keys(object))
	}
	for _, pointer := range references(at("asyncapi", "#/channels/socket")) {
		if got, want := properties("asyncapi", pointer), properties("openapi", pointer); !slices.Equal(got, want) {
			t.Errorf("%s has %v, want %v", pointer, got, want)
		}
	}
	for _, command := range []string{"subscribe", "unsubscribe", "make-call", "transfer-call", "control-participant", "list-presence"} {
		if !slices.Contains(properties("asyncapi", "#/channels/socket/messages/"+command+"/payload"), "requestId") {
			t.Errorf("%s is not described", command)
		}
	}
}

// On an open API, a socket that a proxy has forwarded does not become the operator's when its session ends.
func TestForwardedSocketIsNeverLocal(t *testing.T) {
	f := newFixture(t, true)
	b := &tab{f: f}
	b.signIn(f.one.person.Email, annsPassword)
	header := http.Header{"X-Forwarded-For": {"192.0.2.7"}}
	if _, err := f.dialSocket("", header); err == nil {
		t.Error("it opens without a session")
	}
	header.Set("Cookie", b.cookies[0].Name+"="+b.cookies[0].Value)
	conn, err := f.dialSocket("", header)
	f.must(err)
	c := socketClient{f, conn}
	c.expect(http.StatusOK, `"command":"get-session"`)
	b.is(http.StatusNoContent, http.MethodDelete, "/api/v1/session", "")
	c.expect(http.StatusUnauthorized, `"command":"get-session"`)
}

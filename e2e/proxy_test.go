package e2e

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/nginx"
	"github.com/conclave-voice/conclave/testenv/node"
)

const nginxExample = "../deploy/nginx/conclave.conf"

// webClient reaches a server from an address of its own. In each request it claims another address, and plain HTTP.
type webClient struct {
	t            *testing.T
	ctx          context.Context
	server, from string // a URL; an IP address
	token        string
}

func (c webClient) dialer() *net.Dialer {
	return &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(c.from)}}
}

func (c webClient) claims() http.Header {
	return http.Header{"X-Forwarded-For": {"127.0.9.9"}, "X-Real-Ip": {"127.0.9.9"}, "Forwarded": {"for=127.0.9.9;proto=http"},
		"X-Forwarded-Proto": {"http"}}
}

func (c webClient) send(method, path, body string, header http.Header) (status int, text string) {
	c.t.Helper()
	r, err := http.NewRequestWithContext(c.ctx, method, c.server+path, strings.NewReader(body))
	must(c.t, err)
	r.Header = header
	r.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		r.Header.Set("Authorization", "Bearer "+c.token)
	}
	transport := &http.Transport{DialContext: c.dialer().DialContext, TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		DisableKeepAlives: true}
	res, err := transport.RoundTrip(r)
	must(c.t, err)
	defer res.Body.Close()
	content, err := io.ReadAll(res.Body)
	must(c.t, err)
	return res.StatusCode, string(content)
}

func (c webClient) expect(want int, method, path, body string) {
	c.t.Helper()
	if status, text := c.send(method, path, body, c.claims()); status != want {
		c.t.Errorf("%s %s %s from %s: %d %s, want %d", method, path, body, c.from, status, text, want)
	}
}

// opens sends the meeting page's request before a call.
func (c webClient) opens(want int, room, code string) {
	c.t.Helper()
	c.expect(want, http.MethodPost, "/join/"+room+"/details", `{"link":"`+code+`"}`)
}

// calls sends the meeting page's INVITE by WebSocket, and checks its final status.
func (c webClient) calls(want int, room, code string) {
	c.t.Helper()
	dialer := ws.Dialer{Protocols: []string{"sip"}, NetDial: c.dialer().DialContext, TLSConfig: &tls.Config{InsecureSkipVerify: true},
		Header: ws.HandshakeHeaderHTTP(c.claims())}
	conn, _, _, err := dialer.Dial(c.ctx, "ws"+strings.TrimPrefix(c.server, "http")+"/sip")
	must(c.t, err)
	c.t.Cleanup(func() { conn.Close() })
	deadline, _ := c.ctx.Deadline()
	must(c.t, conn.SetDeadline(deadline))
	offer := "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 UDP/TLS/RTP/SAVPF 0\r\n" +
		"a=rtcp-mux\r\na=ice-ufrag:page\r\na=ice-pwd:" + rand.Text() + "\r\na=setup:actpass\r\n" +
		"a=fingerprint:sha-256 " + strings.Repeat("AB:", 31) + "AB\r\n"
	must(c.t, wsutil.WriteClientText(conn, fmt.Appendf(nil, "INVITE sip:%[1]s@conclave.invalid SIP/2.0\r\n"+
		"Via: SIP/2.0/WSS page.invalid;branch=z9hG4bK%[2]s\r\nMax-Forwards: 70\r\nFrom: <sip:browser@conclave.invalid>;tag=%[2]s\r\n"+
		"To: <sip:%[1]s@conclave.invalid>\r\nCall-ID: %[2]s\r\nCSeq: 1 INVITE\r\nContact: <sip:browser@page.invalid;transport=ws>\r\n"+
		"Conclave-Seat: %[2]s\r\nConclave-Link: %[3]s\r\nContent-Type: application/sdp\r\nContent-Length: %[4]d\r\n\r\n%[5]s",
		room, rand.Text(), code, len(offer), offer)))
	for status := 100; status < 200; {
		response, err := wsutil.ReadServerText(conn)
		must(c.t, err)
		if _, err := fmt.Sscanf(string(response), "SIP/2.0 %d", &status); err != nil || status >= 200 && status != want {
			c.t.Fatalf("the INVITE with %s from %s gets, instead of %d:\n%s", code, c.from, want, response)
		}
	}
}

// A proxy that the node does not know of gives nobody the rights of local processes.
func TestProxyThatIsNotConfigured(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	visitor := webClient{t, ctx, "https://" + nginx.Start(t, nginxExample, n.API()), "127.0.1.2", ""}
	if status, text := visitor.send(http.MethodGet, "/api/v1/customers", "", http.Header{}); status != http.StatusUnauthorized {
		t.Errorf("a visitor gets %d %s", status, text)
	}
	command(t, ctx, n, "customers", "list")
}

// Behind nginx with the example configuration, a node sees each client's own address and scheme, whatever the client claims.
func TestProxyOfTheExample(t *testing.T) {
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	o := node.Options{DataDir: t.TempDir(), Flags: flags{"--trusted-proxies", "127.0.0.1"}}
	first := node.Start(t, o)
	must(t, first.WaitReady(ctx))
	if _, err := first.Command(ctx, "customers", "list"); err == nil {
		t.Error("a local process needs no token")
	}
	o.Token = regexp.MustCompile(`cv_\w+`).FindString(first.Log())
	must(t, first.Stop(ctx))
	n := node.Start(t, o) // with the token of the banner
	must(t, n.WaitReady(ctx))
	var room, board v1.Room
	must(t, n.Read(ctx, &room, "rooms", "show", "Demo room"))
	must(t, n.Read(ctx, &board, "rooms", "show", "Board"))

	proxy := "https://" + nginx.Start(t, nginxExample, n.API())
	at := func(address string) webClient { return webClient{t, ctx, proxy, address, ""} }
	// Lockouts count by /24.
	guesser, office, barred, operator := at("127.0.1.2"), at("127.0.2.2"), at("127.0.3.2"), at("127.0.4.2")
	operator.token = o.Token
	guesser.expect(http.StatusUnauthorized, http.MethodGet, "/api/v1/customers", "")
	guesser.expect(http.StatusNotFound, http.MethodGet, "/metrics", "")

	for _, rule := range []string{`"position":1,"action":"refuse","source":"127.0.3.0/24"`, `"position":2,"action":"digest","transport":"wss"`,
		`"position":3,"action":"refuse"`} {
		operator.expect(http.StatusCreated, http.MethodPost, "/api/v1/call-rules", "{"+rule+"}")
	}
	if trail := command(t, ctx, n, "audit", "list", "--output", "json"); !strings.Contains(trail, operator.from) {
		t.Errorf("the audit trail lacks the operator's address: %s", trail)
	}
	barred.opens(http.StatusForbidden, room.ID, "123456")
	barred.calls(http.StatusForbidden, room.ID, "123456")
	direct := webClient{t, ctx, n.API(), office.from, ""}
	header := http.Header{"X-Forwarded-Proto": {"https"}}
	if status, _ := direct.send(http.MethodPost, "/join/"+room.ID+"/details", `{"link":"123456"}`, header); status != http.StatusForbidden {
		t.Errorf("a client that is no proxy claims HTTPS, and gets %d", status)
	}

	for range 8 {
		office.opens(http.StatusForbidden, room.ID, "111111")
		office.calls(http.StatusForbidden, room.ID, "111111")
	}
	office.opens(http.StatusOK, board.ID, "234567")

	for i := range 6 {
		guesser.opens(http.StatusForbidden, room.ID, fmt.Sprint(222220+i))
	}
	guesser.calls(http.StatusForbidden, room.ID, "333333")
	guesser.opens(http.StatusForbidden, room.ID, "123456")
	office.opens(http.StatusOK, room.ID, "123456")
	office.calls(http.StatusOK, room.ID, "123456")
}

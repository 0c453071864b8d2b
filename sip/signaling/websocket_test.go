package signaling

import (
	"context"
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gobwas/ws"
)

// A WebSocket has the source and the scheme of its request. Two that proxies give the same address and port remain two flows.
func TestForwardedWebSockets(t *testing.T) {
	invites := make(chan *Invite, 2)
	e := serve(t, Config{}, noting{newAnswering(), invites})
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.RemoteAddr, r.TLS = "192.0.2.7:65535", &tls.ConnectionState{}
		e.ServeHTTP(w, r)
	}))
	defer web.Close()
	for _, want := range []string{"192.0.2.7:65535", "192.0.2.7:1"} {
		conn, _, _, err := ws.Dialer{Protocols: []string{"sip"}}.Dial(t.Context(), "ws"+strings.TrimPrefix(web.URL, "http"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		(&peer{t: t, wire: wsWire{conn}, callID: want, tag: "page"}).call()
		if in := wait(t, invites, "the call"); in.Source().String() != want || in.Transport() != "WSS" {
			t.Errorf("the call comes from %s by %s, want %s", in.Source(), in.Transport(), want)
		}
	}
}

// A 2xx or its ACK is lost with the WebSocket. The page's next request does not wait for that ACK.
func TestWebSocketIsReplacedBeforeTheACK(t *testing.T) {
	for _, lost := range []string{"INVITE", "re-INVITE"} {
		t.Run(lost, func(t *testing.T) {
			h := newAnswering()
			web := httptest.NewServer(serve(t, Config{}, h))
			defer web.Close()
			connect := func() wsWire {
				conn, _, _, err := ws.Dialer{Protocols: []string{"sip"}}.Dial(t.Context(), "ws"+strings.TrimPrefix(web.URL, "http"))
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { conn.Close() })
				return wsWire{conn}
			}
			p := &peer{t: t, wire: connect(), callID: "replaced", tag: "page"}
			if lost == "re-INVITE" {
				p.call()
			}
			p.ask("INVITE", testOffer)
			p.remote = tagOf(p.expect("INVITE", 200).get("to"))

			p.wire = connect()
			p.ask("OPTIONS", "")
			p.expect("OPTIONS", 200)
			wait(t, h.dialogs, "the dialog")
			p.ask("INVITE", testOffer)
			p.expect("INVITE", 200)
			p.ack("")
			p.bye()
		})
	}
}

// noting passes each INVITE on to a channel too.
type noting struct {
	*answering
	invites chan *Invite
}

func (n noting) ServeInvite(ctx context.Context, in *Invite) {
	n.invites <- in
	n.answering.ServeInvite(ctx, in)
}

package tenants

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/conclave-voice/conclave/testenv"
)

// dialByWebSocket makes a call that sends no media, and lasts until the end of the test. profile ends the media line of its offer.
func (w *world) dialByWebSocket(number, profile string) {
	conn, _, _, err := ws.Dialer{Protocols: []string{"sip"}}.Dial(w.ctx, "ws"+strings.TrimPrefix(w.node.API(), "http")+"/sip")
	w.must(err)
	w.Cleanup(func() { conn.Close() })
	deadline, _ := w.ctx.Deadline()
	w.must(conn.SetDeadline(deadline))
	id, uri := unique(), "sip:"+number+"@conclave"
	send := func(method, to, body string) {
		w.must(wsutil.WriteClientText(conn, []byte(strings.Join([]string{
			method + " " + uri + " SIP/2.0", "Via: SIP/2.0/WS page.invalid;branch=z9hG4bK" + unique(), "From: <sip:web@page.invalid>;tag=" + id,
			"To: " + to, "Call-ID: " + id, "CSeq: 1 " + method, "Contact: <sip:web@page.invalid;transport=ws>", "Max-Forwards: 70",
			"Content-Type: application/sdp", fmt.Sprint("Content-Length: ", len(body)), "", body,
		}, "\r\n"))))
	}
	const offer = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio %d %s\r\n"
	send("INVITE", "<"+uri+">", fmt.Sprintf(offer, w.openPhone(trustedHost).Local().Port(), profile))
	for {
		text, err := wsutil.ReadServerText(conn)
		w.must(err)
		m, err := sip.ParseMessage(text)
		w.must(err)
		switch response := m.(*sip.Response); {
		case response.IsSuccess():
			send("ACK", response.To().Value(), "")
			return
		case !response.IsProvisional():
			w.Fatalf("%s", text)
		}
	}
}

// plainMedia needs no handshake, so it has a path at once.
const plainMedia = "RTP/AVP 0"

var blockedMedia = "UDP/TLS/RTP/SAVPF 0\r\na=rtcp-mux\r\na=setup:actpass\r\na=ice-ufrag:abcd\r\na=ice-pwd:abcdefghijklmnopqrstuvwx\r\n" +
	"a=fingerprint:sha-256 AB" + strings.Repeat(":AB", 31)

func TestAnAdHocConferenceIsFreeWithoutAMediaPath(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, start(t))
	w.command("rules", "add", "trust", "--position", "1", "--source", trustedHost+"/32", "--transport", "ws")
	f := w.firm()
	f.price("conferencing", "0.10")
	ann := f.user()
	number := f.script(`{"verb":"dial","answerOnBridge":true,"target":[{"type":"user","name":%q}]}`, ann.name)
	w.during(func() error { ann.answer(); return nil }, func() { w.dialByWebSocket(number, blockedMedia) })
	browser := f.liveCall(inbound)
	f.send(f.token, "POST /calls/"+browser.ID+"/conference", `{}`)
	f.pays(f.account, "0.10") // for Ann's minute alone
	f.hasCause("no-media-path")
}

func TestACrashChargesOnlyBrowsersThatHadAMediaPath(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, start(t))
	w.command("rules", "add", "trust", "--position", "1", "--source", trustedHost+"/32", "--transport", "ws")
	charges := map[*firm]string{}
	for profile, charge := range map[string]string{plainMedia: "0.20", blockedMedia: "0"} {
		f := w.firm()
		f.price("incoming", "0.10")
		charges[f] = charge
		ann := f.user()
		number := f.numberOf(ann.name)
		w.during(func() error { ann.answer(); return nil }, func() { w.dialByWebSocket(number, profile) })
		w.dialByWebSocket(f.hotline(), profile)
	}
	time.Sleep(8 * time.Second) // the calls last beyond a heartbeat
	w.node.Kill9()
	w.must(w.node.StartAgain())
	w.must(w.node.WaitReady(w.ctx))
	for f, charge := range charges {
		f.pays(f.account, charge)
	}
}

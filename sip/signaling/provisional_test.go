package signaling

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

// unanswered sends an INVITE to a handler that leaves it unanswered, and returns the first response after the 100.
func unanswered(t *testing.T, c Config, offer string, headers ...string) (*peer, *Dialog, *answering, *message) {
	h := newAnswering()
	p := newPeer(t, address0(serve(t, c, before(h)), "udp"))
	p.ask("INVITE", offer, headers...)
	first := p.expect("INVITE", 183)
	p.remote = tagOf(first.get("to"))
	return p, wait(t, h.dialogs, "the dialog"), h, first
}

func TestProgressIsReported(t *testing.T) {
	p, d, _, first := unanswered(t, Config{}, testOffer, "P-Early-Media: supported")
	for _, status := range []int{183, 181, 180, 180, 0} {
		d.Report(status)
	}
	d.Assert(Party{Display: `Bob "B"`, User: "bob", Host: "example.com"})
	if err := d.Answer(); err != nil {
		t.Fatal(err)
	}
	for _, want := range []int{181, 180, 180} {
		if m := p.next(); m.status != want || string(m.body) != testAnswer || m.get("p-early-media") != first.get("p-early-media") {
			t.Errorf("%d with %v and %q, want %d", m.status, m.fields, m.body, want)
		}
	}
	if ok := p.next(); ok.get("p-asserted-identity") != `"Bob \"B\"" <sip:bob@example.com>` || first.get("p-early-media") != "sendrecv" {
		t.Errorf("183 with %v, %d with %v", first.fields, ok.status, ok.fields)
	}
}

// RFC 3262 section 3: only one reliable response is under way.
func TestProgressWaitsForThePRACK(t *testing.T) {
	for header, reliable := range map[string]bool{"Require: 100rel": true, "Supported: 100rel": false} {
		p, d, _, first := unanswered(t, Config{Clock: clockwork.NewFakeClock()}, testOffer, header)
		d.Report(180)
		p.prack(first, "")
		if m := p.next(); m.status != 200 {
			t.Fatalf("%s: %d before the PRACK's response", header, m.status)
		}
		next, _ := rseqOf(first)
		ring := p.expect("INVITE", 180)
		if rseq, is := rseqOf(ring); is != reliable || reliable && rseq != next+1 || len(ring.body) > 0 {
			t.Errorf("%s: 180 with %v and %q", header, ring.fields, ring.body)
		}
	}
}

func TestCallWithoutAnOfferRings(t *testing.T) {
	p, d, h, first := unanswered(t, Config{}, "", "Supported: 100rel")
	d.Report(183) // the callee's early media
	if ring := p.expect("INVITE", 180); len(first.body)+len(ring.body) > 0 || first.has("rseq") {
		t.Errorf("183 with %v and %q, 180 with %q", first.fields, first.body, ring.body)
	}
	p.ask("UPDATE", testOffer)
	p.expect("UPDATE", 491)
	if err := d.Answer(); err != nil {
		t.Fatal(err)
	}
	if ok := p.expect("INVITE", 200); string(ok.body) != testAnswer {
		t.Errorf("the 200 offers %q", ok.body)
	}
	p.send(p.request("ACK", "", 1, testOffer))
	if got := wait(t, h.answers, "the answer"); got != testOffer {
		t.Errorf("the answer is %q", got)
	}
	p.bye()
}

// RFC 3262 section 5: our offer is in the first reliable response, and the answer in its PRACK.
func TestCallWithoutAnOfferRequiresReliableResponses(t *testing.T) {
	p, d, h, first := unanswered(t, Config{Clock: clockwork.NewFakeClock()}, "", "Require: 100rel")
	if string(first.body) != testAnswer || !first.has("rseq") {
		t.Fatalf("183 with %v and %q", first.fields, first.body)
	}
	p.prack(first, testOffer)
	if ok, got := p.expect("PRACK", 200), wait(t, h.answers, "the answer"); got != testOffer || len(ok.body) > 0 {
		t.Errorf("the answer is %q, and the response to it has %q", got, ok.body)
	}
	d.Report(180)
	p.prack(p.expect("INVITE", 180), "")
	p.expect("PRACK", 200)
	if err := d.Answer(); err != nil {
		t.Fatal(err)
	}
	if ok := p.expect("INVITE", 200); len(ok.body) > 0 {
		t.Errorf("the 200 has %q", ok.body)
	}
	p.send(p.request("ACK", "", 1, ""))
	p.bye()
}

func TestInviteExpires(t *testing.T) {
	clock := clockwork.NewFakeClock()
	p, _, h, _ := unanswered(t, Config{Clock: clock}, testOffer, "Expires: 3")
	clock.Advance(3 * time.Second)
	p.expect("INVITE", 487)
	if end := wait(t, h.ended, "the end"); end.Cause != CauseCancelled {
		t.Errorf("ended: %v", end)
	}
}

func TestReinviteWithoutAnyOfferKeepsTheSession(t *testing.T) {
	r := startRace(t, testOffer)
	r.confirm("")
	r.ask("INVITE", "")
	r.gets("INVITE", 200)
	r.ack("")
	r.continues()
}

// The identity goes by UPDATE if the peer takes that. Either request is repeated with the session interval that a 422 asks for.
func TestConnectedPartyIsUpdated(t *testing.T) {
	for method, allowed := range map[string]string{"UPDATE": "INVITE, UPDATE", "INVITE": "INVITE"} {
		h := newAnswering()
		p := newPeer(t, address0(serve(t, Config{SessionExpires: 10 * time.Minute}, h), "udp"))
		p.ask("INVITE", testOffer, "Allow: "+allowed)
		p.remote = tagOf(p.expect("INVITE", 200).get("to"))
		p.ack("")
		wait(t, h.dialogs, "the dialog").Assert(Party{})
		p.respond(p.following(method), 422, "", "Min-SE: 3600")
		m := p.following(method)
		if got := fmt.Sprint(m.get("p-asserted-identity"), m.all("privacy"), m.all("session-expires"), m.all("min-se")); got !=
			`"Anonymous" <sip:anonymous@anonymous.invalid>[id] [3600;refresher=uac] [3600]` {
			t.Errorf("%s has %s", method, got)
		}
	}
}

func TestRequestOfARingingCalleeIsRefused(t *testing.T) {
	c := dialForked(t)
	c.progress("bob", 180, "")
	bob := c.callee("bob")
	bob.ask("REFER", "", "Refer-To: <sip:carol@example.com>")
	bob.expect("REFER", 403)
	c.from("bob", 200, testAnswer)
	wait(t, c.done, "the answer")
	if c.err != nil {
		t.Error(c.err)
	}
}

func TestRequiredBodyPartIsRefused(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	for handling, want := range map[string]int{"; handling=required": 415, "; handling=optional": 200, "": 200} {
		p := newPeer(t, address0(e, "udp"))
		p.ask("INVITE", "--b\r\nContent-Type: application/sdp\r\nContent-Disposition: session; handling=required\r\n\r\n"+testOffer+
			"\r\n--b\r\nContent-Type: application/isup\r\nContent-Disposition: signal"+handling+"\r\n\r\nIAM\r\n--b--\r\n",
			"Content-Type: multipart/mixed;boundary=b")
		p.expect("INVITE", want)
	}
}

func TestPartyPrivacy(t *testing.T) {
	private := make(chan bool, 1)
	e := serve(t, Config{}, handlerFunc(func(_ context.Context, in *Invite) {
		private <- in.PartyPrivacy()
		_ = in.Reject(Rejection{Status: 486})
	}))
	for value, want := range map[string]bool{
		"<sip:1@a>;party=calling;screen=yes;privacy=full": true, "<sip:1@a>; Privacy=URI": true, `"x;privacy=off" <sip:1@a>;privacy=name`: true,
		"<sip:1@a>;privacy=off": false, "<sip:1@a>": false, "<sip:1@a>;party=called;privacy=full": false, `"x;privacy=full" <sip:1@a>`: false,
	} {
		newPeer(t, address0(e, "udp")).ask("INVITE", testOffer, "Remote-Party-ID: "+value)
		if wait(t, private, "the call") != want {
			t.Errorf("%s is private: %v", value, !want)
		}
	}
}

func TestAnUnsentProvisionalResponseIsOnlyLost(t *testing.T) {
	accepted := make(chan error, 1)
	e := serve(t, Config{}, handlerFunc(func(ctx context.Context, in *Invite) {
		socket := in.responseTx.flow.(*udpFlow).socket.conn
		_ = socket.SetWriteDeadline(time.Unix(1, 0))
		_ = in.Ringing()
		_ = socket.SetWriteDeadline(time.Time{})
		_, _, err := in.Accept(ctx, []byte(testAnswer), newRecorder())
		accepted <- err
	}))
	p := newPeer(t, address0(e, "udp"))
	p.call()
	if err := wait(t, accepted, "the end of Accept"); err != nil {
		t.Fatal(err)
	}
	p.bye()
}

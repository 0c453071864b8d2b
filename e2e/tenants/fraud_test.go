package tenants

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
)

func TestFraudCanBeStopped(t *testing.T) {
	t.Parallel()
	run(t, map[string]func(*world){
		"block of an account": blockAccount, "block of a customer": blockCustomer, "reseller": limitReseller, "longest call": limitCallTime,
		"inbound calls": limitInbound, "call links": limitLinks, "calls to other customers": limitOnNet, "blocked member": skipBlockedMember,
	})
}

func (f *firm) hasCause(cause string) {
	f.Helper()
	if records := f.records(); !slices.ContainsFunc(records, func(x v1.XDR) bool { return x.Cause == cause }) {
		f.Errorf("no record has the cause %s: %+v", cause, records)
	}
}

// A phone connects two outside parties, and hangs up.
func blockAccount(w *world) {
	f, one, two := w.firm(), w.outsider(), w.outsider()
	ann, colleague := f.user(), f.userOf(f.addAccount())
	own, first := ann.calls(one.name, one)
	second := w.transfers(own, two.name, two)
	spared, _ := colleague.calls(one.name, one)
	if said := w.command("accounts", "block", f.account); !strings.Contains(said, "blocked the account") {
		w.Error(said)
	}
	w.ended(first, second)
	for _, number := range []string{one.name, colleague.name, "*97", "*99" + colleague.name} {
		ann.isRefused(number, 403)
	}
	w.hangUp(spared)
	f.hasCause("blocked")
	w.command("accounts", "edit", f.account, "--blocked=false")
	ann.calls(one.name, one)
}

// The account of one member is blocked while a group rings. Its other member takes that call, and later ones.
func skipBlockedMember(w *world) {
	f, outsider := w.firm(), w.outsider()
	blocked := f.addAccount()
	eve, bob := f.userOf(blocked), f.user()
	group := f.numberOf(f.group(`"members":[%q,%q]`, eve.name, bob.name))
	var near *caller.Call
	w.during(func() (err error) { near, err = outsider.try(group); return err }, func() {
		ringing, err := eve.line.Ringing(w.ctx)
		w.must(err)
		w.command("accounts", "block", blocked)
		w.ended(ringing)
		bob.answer()
	})
	w.hangUp(near)
	for _, number := range []string{group, f.queue(eve, bob)} {
		near, far := outsider.calls(number, bob)
		w.must(far.AwaitTone(w.ctx, outsideTone, 2*time.Second))
		w.hangUp(near)
	}
	f.records()
	if calls := list[v1.Call](w, "", "/calls?number="+eve.name); len(calls) != 1 || calls[0].Cause != "blocked" {
		w.Errorf("only the first call must ring the blocked phone: %+v", calls)
	}
}

func blockCustomer(w *world) {
	f, outsider := w.firm(), w.outsider()
	ann, bob := f.user(), f.userOf(f.addAccount())
	_, room := f.room()
	near, far := ann.calls(bob.name, bob)
	guest := outsider.dial(room)
	f.liveCall(func(c v1.LiveCall) bool { return c.To == room[1:] && c.ConferenceID != "" })
	w.command("customers", "block", f.name)
	w.ended(near, far, guest)
	bob.isRefused(outsider.name, 403)
	f.hasCause("blocked")
	w.command("customers", "unblock", f.name)
	bob.calls(outsider.name, outsider)
}

func limitReseller(w *world) {
	f := w.firm()
	reseller, account, customer := f.addToken(`"role":"reseller","customers":[%q]`, f.id), "/accounts/"+f.account, "/customers/"+f.id
	w.command("tokens", "ceiling", reseller.ID, "--calls-to", "49,43", "--calls-a-day", "50", "--credit-limit", "0")
	w.send(reseller.Secret, "PATCH "+account, `{"calls":{"to":["+43 1"],"aDay":"50.00"}}`)
	for _, body := range []string{`{"calls":{"to":["*"]}}`, `{"calls":{"aDay":"50.01"}}`, `{"creditLimit":"1"}`} {
		w.forbids(reseller.Secret, "PATCH "+account, "%s", body)
	}
	if shown := w.command("tokens", "ceiling", reseller.ID, "--calls-at-once", "0"); !strings.Contains(shown, "ceiling atOnce") {
		w.Error(shown)
	}
	w.forbids(reseller.Secret, "PATCH "+account, `{"calls":{"atOnce":6}}`)
	w.command("tokens", "ceiling", reseller.ID, "--none")
	w.send(reseller.Secret, "PATCH "+account, `{"calls":{"to":["*"]}}`)

	w.send(reseller.Secret, "POST "+account+"/block", "")
	w.send(reseller.Secret, "PATCH "+account, `{"blocked":false}`)
	w.send("", "PATCH "+account, `{"blocked":true}`)
	w.send("", "POST "+customer+"/block", "")
	w.send(reseller.Secret, "POST "+account+"/block", "") // which does not make the block its own
	w.send(reseller.Secret, "POST "+customer+"/block", "")
	w.forbids(reseller.Secret, "POST "+customer+"/unblock", "")
	w.send("", "POST "+customer+"/unblock", "")
	w.forbids(reseller.Secret, "PATCH "+account, `{"blocked":false}`)
}

func limitCallTime(w *world) {
	f, outsider := w.firm(), w.outsider()
	w.command("accounts", "edit", f.account, "--max-call-time", "10s")
	began := time.Now()
	near, far := f.user().calls(outsider.name, outsider)
	w.ended(near, far)
	if time.Since(began) < 10*time.Second {
		w.Errorf("the call has ended after %v", time.Since(began))
	}
	f.hasCause("time-limit")
}

func limitInbound(w *world) {
	f, outsider := w.firm(), w.outsider()
	ann, bob, number := f.user(), f.user(), f.hotline()
	w.command("accounts", "edit", f.account, "--max-inbound-calls", "2")
	first, _ := outsider.dial(number), w.firm().user().dial(number)
	outsider.isRefused(number, 486)
	outsider.isRefused(f.numberOf(bob.name), 486)
	ann.calls(bob.name, bob)
	w.hangUp(first)
	w.await("a line is free", func() bool { _, err := outsider.try(number); return err == nil })
}

// limitOnNet: the caller's customer has a call of its own, within its own limits.
func limitOnNet(w *world) {
	a, b := w.firm(), w.firm()
	ann, bob := a.user(), b.user()
	number := b.numberOf(bob.name)
	near, far := ann.calls(number, bob)
	w.send(a.token, "POST /calls/"+a.liveCall(inbound).ID+"/end", "")
	w.ended(near, far)
	for f, service := range map[*firm]string{a: "outgoing", b: "incoming"} {
		if records := f.records(); len(records) != 1 || records[0].Service != service || records[0].Amount != 0 {
			w.Errorf("want one free %s record: %+v", service, records)
		}
	}
	w.send("", "PATCH /sip-users/"+ann.name, `{"callsOut":false}`)
	ann.isRefused(number, 403)
}

// visit calls by a link from a new WebSocket, and returns the final status. The call lasts until the end of the test.
func (w *world) visit(link made) (status int) {
	conn, _, _, err := ws.Dialer{Protocols: []string{"sip"}}.Dial(w.ctx, "ws"+strings.TrimPrefix(w.node.API(), "http")+"/sip")
	w.must(err)
	w.Cleanup(func() { conn.Close() })
	deadline, _ := w.ctx.Deadline()
	w.must(conn.SetDeadline(deadline))
	_, token, _ := strings.Cut(link.Path, "#link=")
	const offer = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio %d RTP/AVP 0\r\n"
	id, body := unique(), fmt.Sprintf(offer, w.openPhone(trustedHost).Local().Port())
	w.must(wsutil.WriteClientText(conn, []byte(strings.Join([]string{
		"INVITE sip:link@conclave SIP/2.0", "Via: SIP/2.0/WS page.invalid;branch=z9hG4bK" + id, "From: <sip:visitor@page.invalid>;tag=" + id,
		"To: <sip:link@conclave>", "Call-ID: " + id, "CSeq: 1 INVITE", "Contact: <sip:visitor@page.invalid;transport=ws>", "Max-Forwards: 70",
		"Conclave-Call-Link: " + token, "Content-Type: application/sdp", fmt.Sprint("Content-Length: ", len(body)), "", body,
	}, "\r\n"))))
	for status < http.StatusOK {
		response, err := wsutil.ReadServerText(conn)
		w.must(err)
		_, err = fmt.Sscanf(string(response), "SIP/2.0 %d", &status)
		w.must(err)
	}
	return status
}

func limitLinks(w *world) {
	f := w.firm()
	number := f.hotline()
	link := func(fields string) made {
		return w.send(f.token, "POST /customers/"+f.id+"/call-links", `{"to":%q%s}`, number, fields)
	}
	visits := func(l made, want ...int) {
		w.Helper()
		for i, status := range want {
			if got := w.visit(l); got != status {
				w.Errorf("call %d gets %d, want %d", i+1, got, status)
			}
		}
	}
	usual, small, revoked := link(""), link(`,"maxCalls":1`), link("")
	w.command("office", "revoke-link", f.name, revoked.ID)
	if listed := w.command("office", "links", f.name); !strings.Contains(listed, small.ID) || strings.Contains(listed, revoked.ID) {
		w.Error(listed)
	}
	visits(usual, 200, 200, 200, 486)
	visits(small, 200, 486)
	visits(revoked, 403)
}

package signaling

import (
	"context"
	"strings"
	"testing"
	"time"
)

// watched is a focus that accepts subscriptions.
type watched struct {
	*answering
	subscriptions chan *Subscription
}

func (w *watched) Watch(s *Subscription) bool {
	w.subscriptions <- s
	return true
}

func (w *watched) ServeInvite(ctx context.Context, in *Invite) {
	in.LeadsToConference()
	d, _, err := in.Accept(ctx, []byte(testAnswer), w)
	if err == nil {
		w.dialogs <- d
	}
}

// subscribe sends a SUBSCRIBE to a URI.
func (p *peer) subscribe(uri string, headers ...string) {
	p.cseq++
	p.send(strings.Replace(p.request("SUBSCRIBE", "", p.cseq, "", headers...), "sip:bob@"+p.wire.addr(), uri, 1))
}

// A phone subscribes to its call's conference in the dialog, or outside it: by the focus's Contact, or by naming the call.
func TestSubscribe(t *testing.T) {
	w := &watched{newAnswering(), make(chan *Subscription, 10)}
	e := serve(t, Config{}, w)
	p := newPeer(t, address0(e, "udp"))
	ok := p.call()
	d := wait(t, w.dialogs, "the dialog")
	contact, err := parseAddress(ok.get("contact"))
	if err != nil || !strings.HasSuffix(ok.get("contact"), ">;isfocus") {
		t.Fatalf("Contact %s, %v", ok.get("contact"), err)
	}
	const event = "Event: conference"
	told := func(p *peer, s *Subscription, state string, tell func()) {
		t.Helper()
		done := make(chan bool)
		go func() { tell(); close(done) }()
		notify := p.expectRequest("NOTIFY")
		if !strings.HasPrefix(notify.get("subscription-state"), state) || notify.get("event") != s.event {
			t.Errorf("told %s of %s, want %s", notify.get("subscription-state"), notify.get("event"), state)
		}
		p.respond(notify, 200, "")
		wait(t, done, "the answer")
	}

	p.subscribe(contact.spec, event+";id=7") // in the call
	if got := p.expect("SUBSCRIBE", 200).get("expires"); got != "3600" {
		t.Errorf("it lasts %s s", got)
	}
	inside := wait(t, w.subscriptions, "the subscription")
	told(p, inside, "active;expires=3", func() { inside.Notify(t.Context(), "", []byte("<x/>")) })
	told(p, inside, "pending;expires=3", func() { inside.Notify(t.Context(), "", nil) })

	for name, headers := range map[string][]string{
		"by the Contact": {event},
		"by its dialog":  {event, "Target-Dialog: " + d.CallID() + ";local-tag=" + p.tag + ";remote-tag=" + d.ID()},
	} {
		uri := contact.spec
		if name != "by the Contact" {
			uri, _, _ = strings.Cut(uri, ";")
		}
		beside := newPeer(t, address0(e, "udp"))
		beside.subscribe(uri, append(headers, "Expires: 90")...)
		beside.remote = tagOf(beside.expect("SUBSCRIBE", 200).get("to"))
		s := wait(t, w.subscriptions, "the subscription "+name)
		told(beside, s, "active;expires=", func() { s.Notify(t.Context(), "", []byte("<x/>")) })
		beside.subscribe(uri, event, "Expires: 0")
		beside.expect("SUBSCRIBE", 200)
		over := wait(t, w.subscriptions, "its end")
		if over.ID != s.ID || over.Until.After(time.Now()) {
			t.Errorf("%s: %+v ends %+v", name, over, s)
		}
		told(beside, over, "terminated;reason=timeout", func() { over.Notify(t.Context(), "timeout", nil) })
	}
	if n := e.Stats().Dialogs; n != 1 {
		t.Errorf("%d dialogs are left", n)
	}

	stranger := newPeer(t, address0(e, "udp"))
	for _, c := range []struct {
		uri, header string
		status      int
	}{
		{"sip:bob@example.com", event, 404}, {contact.spec[:len(contact.spec)-1], event, 404},
		{contact.spec, "Event: presence", 489}, {contact.spec, event + "\r\nExpires: 5", 423}, {contact.spec, event + "\r\nAccept: text/plain", 406},
		{contact.spec, event + "\r\nExpires: soon", 400}, {contact.spec, event + "\r\nTarget-Dialog: x;local-tag=y;remote-tag=" + d.ID(), 404},
	} {
		stranger.subscribe(c.uri, c.header)
		stranger.expect("SUBSCRIBE", c.status)
	}
	p.bye()
	eventually(t, "the end of all dialogs", func() bool { return e.Stats().Dialogs == 0 })
	stranger.subscribe(contact.spec, event)
	stranger.expect("SUBSCRIBE", 404)
}

// referred is a focus that accepts REFER.
type referred struct {
	*watched
	wishes chan Contact
}

func (r *referred) Refer(to Contact) int {
	r.wishes <- to
	return 202
}

func (r *referred) ServeInvite(ctx context.Context, in *Invite) {
	in.LeadsToConference()
	if d, _, err := in.Accept(ctx, []byte(testAnswer), r); err == nil {
		r.dialogs <- d
	}
}

// A phone manages participants by an out-of-dialog REFER, and gets the outcome in that REFER's dialog.
func TestReferBesideTheCall(t *testing.T) {
	r := &referred{&watched{newAnswering(), make(chan *Subscription, 1)}, make(chan Contact, 1)}
	e := serve(t, Config{}, r)
	p := newPeer(t, address0(e, "udp"))
	contact, err := parseAddress(p.call().get("contact"))
	if err != nil {
		t.Fatal(err)
	}
	beside := newPeer(t, address0(e, "udp"))
	refer := func(uri, to string) {
		beside.cseq++
		beside.send(strings.Replace(beside.request("REFER", "", beside.cseq, "", "Refer-To: "+to), "sip:bob@"+beside.wire.addr(), uri, 1))
	}
	refer(contact.spec, "<sip:+4989123@example.com;method=BYE>")
	beside.expect("REFER", 202)
	to := wait(t, r.wishes, "the wish")
	if !to.Leaves || to.User != "+4989123" {
		t.Errorf("%+v", to)
	}
	told := make(chan error, 1)
	go func() { told <- to.NotifyStatus(t.Context(), 200) }()
	notify := beside.expectRequest("NOTIFY")
	if notify.get("call-id") != beside.callID || !strings.HasPrefix(string(notify.body), "SIP/2.0 200 ") {
		t.Errorf("told %s in %s", notify.body, notify.get("call-id"))
	}
	beside.respond(notify, 200, "")
	if err := wait(t, told, "the answer"); err != nil {
		t.Error(err)
	}
	refer("sip:bob@example.com", "<sip:1@example.com>")
	beside.expect("REFER", 481)
	refer(contact.spec, "<sip:1@example.com;method=OPTIONS>")
	beside.expect("REFER", 400)
	eventually(t, "the end of all but the call", func() bool { return e.Stats().Dialogs == 1 })
	p.bye()
}

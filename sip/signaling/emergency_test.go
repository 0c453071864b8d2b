package signaling

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
)

func TestEmergencyInviteWithALocation(t *testing.T) {
	const sdp = "v=0\r\n"
	o, sent := outgoing{sdp: []byte(sdp)}, Location{Document: "<presence/>", URI: "https://lis.example/1"}
	o.convey(sent)
	for uri, status := range map[string]int{"urn:service:sos": 0, "urn:service:sos.fire": 0, "urn:service:counseling": 416} {
		m, _ := scan([]byte(strings.Join([]string{
			"INVITE " + uri + " SIP/2.0", "Via: SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK1", "From: <sip:ann@example.com>;tag=1", "To: <" + uri + ">",
			"Call-ID: 1", "CSeq: 1 INVITE", "Geolocation: " + o.headers[0].Value, "Content-Type: " + o.body.Name, "",
			strings.Replace(o.body.Value, "optional", "required", 1),
		}, "\r\n")))
		r, bad := check(m)
		if bad != nil && bad.status == status {
			continue
		}
		in := &Invite{Origin: Origin{&serverTx{request: r}}}
		if bad != nil || status != 0 || in.Location() != sent || string(in.Offer()) != sdp || in.RequestURI().User != uri {
			t.Errorf("%s: refusal %+v, location %+v, offer %q", uri, bad, in.Location(), in.Offer())
		}
	}
}

func TestDialDoesNotWaitForACalleeThatHasTimedOut(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	ctx, giveUp := context.WithCancelCause(t.Context())
	defer giveUp(nil)
	done := make(chan error, 1)
	go func() {
		r := DialRequest{Target: p.uri(""), Offer: []byte(testOffer), Progress: func(int, []byte) { giveUp(ErrTimeout) }}
		_, _, err := e.Dial(ctx, r, newRecorder())
		done <- err
	}()
	invite := p.expectRequest("INVITE")
	p.respond(invite, 100, "")
	p.respond(p.expectRequest("CANCEL"), 200, "")
	if err := wait(t, done, "the end"); !errors.Is(err, ErrTimeout) {
		t.Errorf("Dial: %v", err)
	}
	p.respond(invite, 200, testAnswer)
	p.expectRequest("ACK")
	p.respond(p.expectRequest("BYE"), 200, "")
}

// prioritizing is a Prioritizer for which all numbers are urgent, or none.
type prioritizing struct {
	handlerFunc
	urgent atomic.Bool
}

func (p *prioritizing) MayBeUrgent(string) bool { return p.urgent.Load() }

func TestUrgentInvitesPassALimitAndADrain(t *testing.T) {
	limits, drained, release := carriers, make(chan bool, 16), make(chan struct{})
	limits.MaxPending = 4
	h := &prioritizing{handlerFunc: func(_ context.Context, in *Invite) {
		drained <- in.Drained
		<-release
	}}
	var spares atomic.Bool
	e := serve(t, Config{Limits: limits, SparesUrgent: spares.Load}, h)
	defer close(release)
	const carrier, stranger = "127.0.0.9:0", "127.0.0.1:0"
	invite := func(from string, urgent bool) *peer {
		h.urgent.Store(urgent)
		p := newPeerOn(t, from, address0(e, "udp"))
		p.ask("INVITE", testOffer)
		return p
	}
	e.Drain(true)
	invite(carrier, true).expect("INVITE", 503)
	spares.Store(true)
	invite(carrier, false).expect("INVITE", 503)
	invite(stranger, true)
	if !wait(t, drained, "the call in the drain") {
		t.Error("the handler does not learn of the drain")
	}
	e.Drain(false)
	for pending := 1; pending < 2*limits.MaxPending; pending++ {
		full := pending >= room(limits.MaxPending, false)
		if full {
			invite(carrier, false).expect("INVITE", 503)
			invite(stranger, true).expect("INVITE", 503)
		}
		invite(carrier, full)
		wait(t, drained, "the call")
	}
	invite(carrier, true).expect("INVITE", 503)
}

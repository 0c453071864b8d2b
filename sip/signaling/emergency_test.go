package signaling

import (
	"context"
	"errors"
	"strings"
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

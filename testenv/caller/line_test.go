package caller

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"
)

// register returns a line that has answered the peer's challenge.
func register(t *testing.T) (line *Line, p *peer) {
	t.Helper()
	p, phone := newPeer(t), newPhone(t)
	registered := during(func() (err error) {
		line, err = phone.Register(soon(t), Account{Server: addressOf(p.sip), User: "ann", Password: "secret", Tone: 620})
		return err
	})
	r := p.expect(sip.REGISTER)
	challenge := sip.NewResponseFromRequest(r, 401, "Unauthorized", nil)
	challenge.AppendHeader(sip.NewHeader("WWW-Authenticate", `Digest realm="conclave", nonce="1", algorithm=MD5`))
	p.send(challenge.String())
	for r.GetHeader("Authorization") == nil {
		r = p.expect(sip.REGISTER)
	}
	p.respond(r, 200, "OK", "")
	p.must(<-registered)
	return line, p
}

func TestOnlyAStaleChallengeIsAnsweredAgain(t *testing.T) {
	for _, stale := range []bool{true, false} {
		p, phone := newPeer(t), newPhone(t)
		registered := during(func() error {
			_, err := phone.Register(soon(t), Account{Server: addressOf(p.sip), User: "ann", Password: "secret", Tone: 620})
			return err
		})
		r := p.expect(sip.REGISTER)
		challenge := func(value string) {
			res := sip.NewResponseFromRequest(r, 401, "Unauthorized", nil)
			res.AppendHeader(sip.NewHeader("WWW-Authenticate", `Digest realm="conclave", algorithm=MD5, `+value))
			p.send(res.String())
		}
		next := func() {
			for last := r.CSeq().SeqNo; r.CSeq().SeqNo == last; {
				r = p.expect(sip.REGISTER)
			}
		}
		challenge(`nonce="1"`)
		next()
		challenge(fmt.Sprintf(`nonce="2", stale=%t`, stale))
		if stale {
			next()
			p.respond(r, 200, "OK", "")
		}
		if err := <-registered; (err == nil) != stale {
			t.Errorf("stale=%t: %v", stale, err)
		}
	}
}

// write sends a request to the line. to is the To header, and rest the further headers.
func (p *peer) write(from *net.UDPConn, method string, cseq int, callID, to, rest, body string) {
	p.t.Helper()
	text := fmt.Sprintf("%[1]s sip:ann@%[2]s SIP/2.0\r\nVia: SIP/2.0/UDP %[3]s;branch=z9hG4bK%[9]d.%[4]d\r\nMax-Forwards: 70\r\n"+
		"From: <sip:bob@conclave>;tag=nodetag\r\nTo: %[5]s\r\nCall-ID: %[6]s\r\nCSeq: %[4]d %[1]s\r\nContact: <sip:node@%[3]s>\r\n"+
		"%[7]sContent-Length: %[10]d\r\n\r\n%[8]s",
		method, p.from, addressOf(from), cseq, to, callID, rest, body, addressOf(from).Port(), len(body))
	_, err := from.WriteToUDPAddrPort([]byte(text), p.from)
	p.must(err)
}

func (p *peer) expectStatus(status int) *sip.Response {
	p.t.Helper()
	for {
		if res, ok := p.read().(*sip.Response); ok && res.StatusCode == status {
			return res
		}
	}
}

func TestLineAnswersAndTransfers(t *testing.T) {
	line, p := register(t)
	p.write(p.sip, "INVITE", 1, "first", "<sip:ann@conclave>", "", p.describe(sendRecv))
	p.expectStatus(180)
	p.write(p.sip, "CANCEL", 1, "first", "<sip:ann@conclave>", "Reason: SIP;cause=200\r\n", "")
	p.expectStatus(487)

	p.write(p.sip, "INVITE", 1, "second", "<sip:ann@conclave>", "", p.describe(sendRecv))
	early := p.expectStatus(180).To().Value()
	call, err := line.Ringing(soon(t))
	p.must(err)
	if call.ID() != "second" || call.Peer() != "bob" {
		t.Fatalf("call %s of %s rings", call.ID(), call.Peer())
	}
	answered := during(func() error { return call.Answer(soon(t)) })
	to := p.expectStatus(200).To().Value()
	if to != early {
		t.Errorf("the 180 has To %s, and the 200 has %s", early, to)
	}
	p.write(p.sip, "ACK", 1, "second", to, "", "")
	p.must(<-answered)
	_, err = p.audio.Read(make([]byte, maxAudio))
	p.must(err)

	for i, status := range []int{486, 200} {
		transferred := during(func() error { return call.Transfer(soon(t), "*701") })
		refer := p.expect(sip.REFER)
		for refer.CSeq().SeqNo != uint32(i+1) {
			refer = p.expect(sip.REFER)
		}
		if target := header(refer, "Refer-To"); !strings.HasPrefix(target, "<sip:*701@") {
			t.Errorf("Refer-To is %s", target)
		}
		p.respond(refer, 202, "Accepted", "")
		p.write(p.sip, "NOTIFY", 2+i, "second", to, "Event: refer\r\n", fmt.Sprintf("SIP/2.0 %d Text\r\n", status))
		if status == 200 {
			p.respond(p.expect(sip.BYE), 200, "OK", "")
			p.must(<-transferred)
		} else if refused, is := errors.AsType[*Refused](<-transferred); !is || refused.Status != status || call.hasEnded() {
			t.Fatalf("a transfer to a busy target: %v", refused)
		}
	}
}

// The lamp follows another node, but no NOTIFY with an old CSeq or an old version.
func TestSubscriptionIsStrict(t *testing.T) {
	line, p := register(t)
	var lamp *Subscription
	subscribed := during(func() (err error) {
		lamp, err = line.Subscribe(soon(t), DialogEvent, "bob")
		return err
	})
	r := p.expect(sip.SUBSCRIBE)
	notify := func(from *net.UDPConn, cseq, version int, state string) {
		p.write(from, "NOTIFY", cseq, r.CallID().Value(), r.From().Value(), "Event: dialog\r\nSubscription-State: active\r\n", fmt.Sprintf(
			`<dialog-info xmlns="urn:ietf:params:xml:ns:dialog-info" version="%d" state="full"><dialog><state>%s</state></dialog></dialog-info>`,
			version, state))
	}
	notify(p.sip, 5, 0, "early")
	p.respond(r, 200, "OK", "")
	p.must(<-subscribed)

	other := newPeer(t)
	notify(p.sip, 5, 0, "early") // a retransmission
	notify(p.sip, 6, 1, "confirmed")
	notify(other.sip, 1, 2, "terminated")
	notify(other.sip, 7, 1, "terminated")
	other.expectStatus(200)
	if shown := lamp.Shown(); shown.Lamp != Lit {
		t.Errorf("the lamp shows %s", shown)
	}
	notify(other.sip, 8, 9, "terminated")
	p.must(lamp.Await(soon(t), Dark))
	var got []string
	for _, n := range lamp.Notifications() {
		got = append(got, fmt.Sprintf("%s %d", n.Lamp, n.Status))
	}
	if want := []string{"blinking 200", "lit 200", "dark 500", "dark 200", "dark 200"}; !slices.Equal(got, want) {
		t.Errorf("notifications %q, want %q", got, want)
	}
	refreshed := during(func() error { return lamp.Refresh(soon(t)) })
	other.respond(other.expect(sip.SUBSCRIBE), 200, "OK", "")
	p.must(<-refreshed)
}

func TestMessageSummary(t *testing.T) {
	n := Notification{Body: "Messages-Waiting: yes\r\nMessage-Account: sip:*97@conclave\r\nVoice-Message: 2/8 (0/2)\r\n"}
	if err := n.read(MessageEvent); err != nil || n.Lamp != Lit || n.New != 2 || n.Old != 8 {
		t.Errorf("%s, %v", n, err)
	}
	if n := (Notification{Body: "Voice-Message: 0/0\r\n"}); n.read(MessageEvent) == nil {
		t.Error("a summary without Messages-Waiting was accepted")
	}
}

package signaling

import (
	"context"
	"fmt"
	"strings"
	"testing"
)

// race is a call that a raw peer has made. The endpoint has sent its 200, and waits for the ACK.
type race struct {
	*peer
	endpoint *Endpoint
	handler  *answering
	invite   string // as it was sent
	dialog   *Dialog
}

const raceBranch = "z9hG4bKrace"

func startRace(t *testing.T, offer string) *race {
	r := &race{handler: newAnswering()}
	r.endpoint = serve(t, Config{}, r.handler)
	r.peer = newPeer(t, address0(r.endpoint, "udp"))
	r.cseq = 1
	r.invite = r.request("INVITE", raceBranch, 1, offer)
	r.send(r.invite)
	r.remote = tagOf(r.expect("INVITE", 200).get("to"))
	return r
}

// confirm sends the ACK of the first INVITE.
func (r *race) confirm(answer string) {
	r.send(r.request("ACK", "", 1, answer))
	r.dialog = wait(r.t, r.handler.dialogs, "the dialog")
}

// final returns the final response to the peer's latest request.
func (r *race) final(method string) *message {
	r.t.Helper()
	for {
		if m := r.next(); m.status >= 200 && m.get("cseq") == fmt.Sprint(r.cseq, " ", method) {
			return m
		}
	}
}

func (r *race) gets(method string, status int) {
	r.t.Helper()
	if m := r.final(method); m.status != status {
		r.t.Fatalf("%s gets %d, want %d", method, m.status, status)
	}
}

// hangsUp has the endpoint send its BYE, and returns that.
func (r *race) hangsUp() *message {
	go func() { _ = r.dialog.Hangup(context.Background(), Reason{}) }()
	return r.expectRequest("BYE")
}

// reinvites has the endpoint send a re-INVITE, and returns that and its outcome.
func (r *race) reinvites() (*message, <-chan error) {
	done := make(chan error, 1)
	go func() { _, err := r.dialog.Reinvite(context.Background(), []byte(testAnswer)); done <- err }()
	return r.following("INVITE"), done
}

func (r *race) continues() {
	r.t.Helper()
	r.ask("OPTIONS", "")
	r.gets("OPTIONS", 200)
}

func (r *race) isOver() {
	r.t.Helper()
	r.ask("OPTIONS", "")
	r.gets("OPTIONS", 481)
}

// glare sends a request with an offer across the endpoint's re-INVITE. Both get 491, and the endpoint's succeeds later.
func glare(method string) func(*race) {
	return func(r *race) {
		r.confirm("")
		ours, done := r.reinvites()
		r.ask(method, testOffer)
		r.gets(method, 491)
		r.respond(ours, 491, "")
		r.respond(r.following("INVITE"), 200, testOffer)
		if err := wait(r.t, done, "the second attempt"); err != nil {
			r.t.Error(err)
		}
	}
}

// afterBye sends a request across the endpoint's BYE.
func afterBye(method, body string, headers ...string) func(*race) {
	return func(r *race) {
		r.confirm("")
		bye := r.hangsUp()
		r.ask(method, body, headers...)
		r.gets(method, 481)
		r.respond(bye, 200, "")
		wait(r.t, r.handler.ended, "the end")
	}
}

func TestRacesOfRFC5407(t *testing.T) {
	for name, c := range map[string]struct {
		lateOffer bool
		run       func(*race)
	}{
		"3.1.1 a copy of the INVITE after the 200": {run: func(r *race) {
			r.send(r.invite)
			r.confirm("")
			r.continues()
			if len(r.handler.dialogs)+len(r.handler.failed) > 0 {
				r.t.Error("the copy is a second call")
			}
		}},
		"3.1.2 CANCEL crosses the 200": {run: func(r *race) {
			early := *r.peer
			early.remote = ""
			r.send(early.request("CANCEL", raceBranch, 1, ""))
			r.gets("CANCEL", 200)
			r.confirm("")
			r.continues()
			r.bye()
		}},
		"3.1.3 and 3.1.6 BYE before the ACK": {run: func(r *race) {
			r.bye()
			r.send(r.request("ACK", "", 1, ""))
			wait(r.t, r.handler.failed, "the end of the call")
			r.isOver()
		}},
		"3.1.4 re-INVITE before the ACK": {run: func(r *race) {
			r.ask("INVITE", testOffer)
			r.expect("INVITE", 100)
			r.confirm("")
			r.gets("INVITE", 200)
			r.ack("")
			r.continues()
		}},
		"3.1.5 re-INVITE before the ACK that has the answer": {lateOffer: true, run: func(r *race) {
			r.ask("INVITE", testOffer)
			r.expect("INVITE", 100)
			if len(r.handler.offers) > 0 {
				r.t.Error("a second offer is read before the first has its answer")
			}
			r.confirm(testAnswer)
			r.gets("INVITE", 200)
			if <-r.handler.acks != testAnswer {
				r.t.Error("the answer in the ACK is lost")
			}
		}},
		"3.2.1 BYE crosses BYE":       {run: afterBye("BYE", "")},
		"3.2.2 re-INVITE crosses BYE": {run: afterBye("INVITE", testOffer)},
		"3.2.3 the 200 to a re-INVITE crosses BYE": {run: func(r *race) {
			r.confirm("")
			reinvite, done := r.reinvites()
			bye := r.hangsUp()
			if wait(r.t, done, "the end of the re-INVITE") == nil {
				r.t.Error("the re-INVITE of an ended call succeeds")
			}
			r.respond(reinvite, 200, testOffer)
			if ack := r.expectRequest("ACK"); ack.get("cseq") != strings.Replace(reinvite.get("cseq"), "INVITE", "ACK", 1) {
				r.t.Errorf("the ACK has CSeq %s", ack.get("cseq"))
			}
			r.respond(bye, 200, "")
		}},
		"3.2.4 ACK crosses BYE": {run: func(r *race) {
			r.confirm("")
			r.ask("INVITE", "")
			r.gets("INVITE", 200)
			bye := r.hangsUp()
			r.ack(testAnswer)
			r.respond(bye, 200, "")
			r.isOver()
			if len(r.handler.answers) > 0 {
				r.t.Error("the ACK starts media in an ended call")
			}
		}},
		"3.3.1 re-INVITE crosses re-INVITE": {run: glare("INVITE")},
		"3.3.2 UPDATE crosses re-INVITE":    {run: glare("UPDATE")},
		"3.3.2 UPDATE without an offer crosses re-INVITE": {run: func(r *race) {
			r.confirm("")
			ours, done := r.reinvites()
			r.ask("UPDATE", "")
			r.gets("UPDATE", 200)
			r.respond(ours, 200, testOffer)
			if wait(r.t, done, "the answer") != nil {
				r.t.Error("the re-INVITE fails")
			}
		}},
		"3.3.3 REFER crosses BYE": {run: afterBye("REFER", "", "Refer-To: <sip:carol@example.com>")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.run(startRace(t, map[bool]string{false: testOffer}[c.lateOffer]))
		})
	}
}

// Accept returns while the ACK is still being handled, so the call's first offer may begin before that is done.
func TestTheFirstACKLeavesOurOfferPending(t *testing.T) {
	t.Parallel()
	r := startRace(t, testOffer)
	if err := r.endpoint.dialogs.list()[0].offers.acquire(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	r.confirm("")
	r.ask("UPDATE", testOffer)
	r.gets("UPDATE", 491)
}

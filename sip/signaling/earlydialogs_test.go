package signaling

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/icholy/digest"
)

// earlyRecorder is an EarlyHandler that lists its calls.
type earlyRecorder struct{ calls chan string }

func (r earlyRecorder) EarlyAnswer(tag string, sdp []byte) {
	r.calls <- "answer " + tag + " " + portIn(sdp)
}
func (r earlyRecorder) EarlyEnded(tag string) { r.calls <- "ended " + tag }
func (r earlyRecorder) Declined(sdp []byte)   { r.calls <- "declined " + portIn(sdp) }

func (r earlyRecorder) EarlyOffer(tag string, offer []byte) ([]byte, error) {
	r.calls <- "offer " + tag + " " + portIn(offer)
	return []byte(sdpAt(4002)), nil
}

func sdpAt(port int) string { return strings.Replace(testAnswer, "5000", strconv.Itoa(port), 1) }

func portIn(sdp []byte) string {
	_, rest, _ := strings.Cut(string(sdp), "m=audio ")
	port, _, _ := strings.Cut(rest, " ")
	return port
}

// forkedCall is an outbound call whose callees all sit behind one socket.
type forkedCall struct {
	*peer
	invite   *message
	early    earlyRecorder
	handler  *recorder
	statuses chan int
	done     chan struct{}

	// Set when done is closed.
	dialog *Dialog
	answer []byte
	err    error
}

func dialForked(t *testing.T) *forkedCall {
	e := serve(t, Config{}, newAnswering())
	c := &forkedCall{peer: newPeer(t, address0(e, "udp")), early: earlyRecorder{make(chan string, 100)}, handler: newRecorder(),
		statuses: make(chan int, 100), done: make(chan struct{})}
	r := DialRequest{Target: c.uri(""), Offer: []byte(testOffer), Credentials: &Credentials{"user", "secret"}, Early: c.early,
		Progress: func(status int, _ []byte) { c.statuses <- status }}
	go func() {
		defer close(c.done)
		c.dialog, c.answer, c.err = e.Dial(t.Context(), r, c.handler)
	}()
	c.invite = c.expectRequest("INVITE")
	return c
}

// from sends a callee's response to the INVITE.
func (c *forkedCall) from(tag string, status int, sdp string, headers ...string) {
	callee := *c.peer
	callee.tag = tag
	callee.respond(c.invite, status, sdp, append(headers, "Contact: <sip:"+tag+"@"+c.wire.addr()+">")...)
}

// progress sends a provisional response, and waits until it has been handled.
func (c *forkedCall) progress(tag string, status int, sdp string, headers ...string) {
	c.t.Helper()
	c.from(tag, status, sdp, headers...)
	if got := wait(c.t, c.statuses, "the provisional response"); got != status {
		c.t.Fatalf("Progress got %d, want %d", got, status)
	}
}

func reliably(rseq int) []string { return []string{"Require: 100rel", fmt.Sprint("RSeq: ", rseq)} }

// prack waits for the next PRACK but retransmissions, and checks its dialog and its RAck.
func (c *forkedCall) prack(tag string, rseq int, seen ...*message) *message {
	c.t.Helper()
	m := c.expectRequest("PRACK")
	for slices.ContainsFunc(seen, func(s *message) bool { return s.get("via") == m.get("via") }) {
		m = c.expectRequest("PRACK")
	}
	want := fmt.Sprint(rseq, " ", c.invite.get("cseq"))
	if m.get("rack") != want || toTag(m) != tag || !strings.HasPrefix(m.uri, "sip:"+tag+"@") {
		c.t.Fatalf("PRACK %s to %s with RAck %q, want %s and %q", m.uri, m.get("to"), m.get("rack"), tag, want)
	}
	return m
}

// callee returns a peer that sends requests in the dialog with a tag.
func (c *forkedCall) callee(tag string) *peer {
	return &peer{t: c.t, wire: c.wire, callID: c.invite.get("call-id"), tag: tag, remote: tagOf(c.invite.get("from"))}
}

// answered checks the SDP that Dial returns.
func (c *forkedCall) answered(port string) {
	c.t.Helper()
	wait(c.t, c.done, "the answer")
	if c.err != nil || portIn(c.answer) != port {
		c.t.Fatalf("Dial returns port %q and %v, want %s", portIn(c.answer), c.err, port)
	}
}

func (c *forkedCall) hangUp() (bye *message) {
	go func() { _ = c.dialog.Hangup(c.t.Context(), Reason{}) }()
	bye = c.expectRequest("BYE")
	c.respond(bye, 200, "")
	return bye
}

func (c *forkedCall) handlerGot(want ...string) {
	c.t.Helper()
	var got []string
	for len(c.early.calls) > 0 {
		got = append(got, <-c.early.calls)
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("the handler got %q, want %q", got, want)
	}
}

func cseqOf(m *message) int {
	n, _ := strconv.Atoi(strings.Fields(m.get("cseq"))[0])
	return n
}

func TestEarlyAnswersAreKeptByTag(t *testing.T) {
	for _, test := range []struct{ name, tag, sdp, want string }{
		{"the first answers without SDP", "one", "", "5001"},
		{"the second answers without SDP", "two", "", "5002"},
		{"the 200 has other SDP", "one", sdpAt(5003), "5003"},
		{"a third answers", "three", sdpAt(5003), "5003"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := dialForked(t)
			c.progress("one", 183, sdpAt(5001))
			c.progress("two", 183, sdpAt(5002))
			c.progress("one", 183, sdpAt(5001))
			c.from(test.tag, 200, test.sdp)
			c.answered(test.want)
			c.handlerGot("answer one 5001", "answer two 5002")
			c.hangUp()
		})
	}
}

func TestAnswerWithoutSDPDoesNotGetThatOfAnotherCallee(t *testing.T) {
	c := dialForked(t)
	c.progress("one", 183, sdpAt(5001))
	c.from("two", 200, "")
	c.respond(c.expectRequest("BYE"), 200, "")
	wait(t, c.done, "the end")
	if c.err == nil {
		t.Errorf("the call is established with port %s", portIn(c.answer))
	}
}

func TestEarlyDialogsEnd(t *testing.T) {
	c := dialForked(t)
	c.progress("one", 183, sdpAt(5001))
	c.progress("two", 183, sdpAt(5002))
	c.progress("one", 199, "")
	c.progress("one", 183, sdpAt(5003)) // it was overtaken
	one := c.callee("one")
	one.ask("UPDATE", sdpAt(5003))
	one.expect("UPDATE", 481)
	c.from("two", 486, "")
	wait(t, c.done, "the end")
	c.handlerGot("answer one 5001", "answer two 5002", "ended one", "ended two")
}

func TestEarlyDialogsAreBounded(t *testing.T) {
	c := dialForked(t)
	for i := range maxEarlyDialogs + 5 {
		c.progress(fmt.Sprint("tag", i), 183, sdpAt(5000+i))
	}
	c.from("last", 200, sdpAt(6000))
	c.answered("6000")
	if n := len(c.early.calls); n != maxEarlyDialogs {
		t.Errorf("%d early dialogs, want %d", n, maxEarlyDialogs)
	}
	c.hangUp()
}

// RFC 3262 section 4.
func TestPRACKsFollowTheRSeqOfEachEarlyDialog(t *testing.T) {
	c := dialForked(t)
	if !c.invite.hasToken("supported", "100rel") || !c.invite.hasToken("supported", "199") {
		t.Errorf("Supported: %s", c.invite.get("supported"))
	}
	route := "<sip:" + c.wire.addr() + ";lr>"
	c.progress("one", 183, sdpAt(5001), append(reliably(7), "Record-Route: "+route)...)
	first := c.prack("one", 7)
	if again := c.prack("one", 7); again.get("via") != first.get("via") || first.get("route") != route {
		t.Errorf("Via %s, then %s; Route %q", first.get("via"), again.get("via"), first.get("route"))
	}
	c.respond(first, 200, "")
	c.from("one", 183, sdpAt(5008), reliably(7)...) // a retransmission
	c.from("one", 183, sdpAt(5009), reliably(9)...) // out of order
	c.progress("two", 180, "", reliably(7)...)
	second := c.prack("two", 7, first)
	c.respond(second, 200, "")
	c.progress("one", 180, "", reliably(8)...)
	third := c.prack("one", 8, first, second)
	c.respond(third, 200, "")
	c.from("one", 200, "")
	c.answered("5001")
	c.handlerGot("answer one 5001")
	ack, bye, invite := c.expectRequest("ACK"), c.hangUp(), cseqOf(c.invite)
	got := []int{cseqOf(first), cseqOf(second), cseqOf(third), cseqOf(ack), cseqOf(bye)}
	if want := []int{invite + 1, invite + 1, invite + 2, invite, invite + 3}; !slices.Equal(got, want) {
		t.Errorf("the PRACKs, the ACK and the BYE have CSeq %v, want %v", got, want)
	}
}

func TestPRACKIsAuthenticated(t *testing.T) {
	c := dialForked(t)
	c.progress("one", 183, sdpAt(5001), reliably(1)...)
	first := c.prack("one", 1)
	const challenge = `Digest realm="r", nonce="n", qop="auth"`
	c.respond(first, 407, "", "Proxy-Authenticate: "+challenge)
	second := c.prack("one", 1, first)
	got, err := digest.ParseCredentials(second.get("proxy-authorization"))
	if err != nil {
		t.Fatal(err)
	}
	parsed, _ := digest.ParseChallenge(challenge)
	want, err := digest.Digest(parsed, digest.Options{Method: "PRACK", URI: second.uri, Username: "user", Password: "secret",
		Cnonce: got.Cnonce, Count: 1})
	if err != nil || got.Response != want.Response || cseqOf(second) != cseqOf(first)+1 {
		t.Errorf("CSeq %s with %v, want %v: %v", second.get("cseq"), got, want, err)
	}
	c.from("one", 486, "") // the PRACK stays unanswered, and must not delay the end
	wait(t, c.done, "the end")
}

// RFC 3311 section 5.2.
func TestUpdateInAnEarlyDialog(t *testing.T) {
	c := dialForked(t)
	one := c.callee("one")
	c.progress("one", 180, "")
	one.ask("UPDATE", sdpAt(5002))
	one.expect("UPDATE", 491)
	one.ask("UPDATE", "")
	one.expect("UPDATE", 200)
	c.progress("one", 183, sdpAt(5001))
	one.ask("UPDATE", sdpAt(5002))
	if ok := one.expect("UPDATE", 200); portIn(ok.body) != "4002" {
		t.Errorf("the answer is %s", ok.body)
	}
	one.ask("INFO", "Signal=1\r\n", "Content-Type: application/dtmf-relay")
	one.expect("INFO", 200)
	c.from("one", 200, sdpAt(5001))
	c.answered("5002")
	c.handlerGot("answer one 5001", "offer one 5002")
	if st := c.dialog.State(); portIn(st.LocalSDP) != "4002" || st.RemoteCSeq != uint32(one.cseq) {
		t.Errorf("the dialog has CSeq %d and %s", st.RemoteCSeq, st.LocalSDP)
	}
	one.bye()
	if len(c.handler.infos) > 0 {
		t.Error("DTMF from before the answer is passed on")
	}
}

func TestSecondAnswerIsReported(t *testing.T) {
	c := dialForked(t)
	c.progress("two", 180, "", reliably(1)...)
	prack := c.prack("two", 1)
	c.respond(prack, 200, "")
	c.from("one", 200, sdpAt(5001))
	c.answered("5001")
	c.from("two", 200, sdpAt(5002))
	bye := c.expectRequest("BYE")
	c.respond(bye, 200, "")
	if toTag(bye) != "two" || cseqOf(bye) <= cseqOf(prack) {
		t.Errorf("BYE to %s with CSeq %s after %s", bye.get("to"), bye.get("cseq"), prack.get("cseq"))
	}
	c.handlerGot("declined 5002")
	c.hangUp()
}

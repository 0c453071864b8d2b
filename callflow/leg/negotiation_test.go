package leg

import (
	"net/netip"
	"runtime"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// A hold while the DTMF queue is full does not keep the application from draining it.
func TestHoldBehindManyKeys(t *testing.T) {
	l, a := open(t, from("127.0.0.1"))
	offerTo(t, l, sdpWith("0"))
	for range maxWaiting {
		if status := l.Info("application/dtmf-relay", []byte("Signal=5")); status != 200 {
			t.Fatal(status)
		}
	}
	offer, err := offeranswer.Offer(codec.Standard().Formats(), offeranswer.Local{Addr: netip.MustParseAddrPort("127.0.0.1:9"), SessionID: 1, Version: 1}, offeranswer.SendOnly)
	if err != nil {
		t.Fatal(err)
	}
	answered := make(chan error)
	go func() {
		_, err := l.Offer(offer)
		answered <- err
	}()
	for !l.OnHold() { // the application asks, too
		runtime.Gosched()
	}
	for range maxWaiting + 1 {
		(<-l.waiting)()
	}
	if string(a.pressed) != strings.Repeat("5", maxWaiting) || len(a.held) != 1 || !a.held[0] {
		t.Errorf("%+v", a)
	}
	if err := <-answered; err != nil {
		t.Error(err)
	}
}

// RFC 3264 section 8: what we offer later in a dialog has the streams that we have refused, in
// their places; also when another node has taken the call over.
func TestRefusedStreamsStayInLaterOffers(t *testing.T) {
	l, _ := open(t, from("127.0.0.1"))
	answer, err := l.Offer([]byte("v=0\no=- 1 1 IN IP4 127.0.0.1\ns=-\nc=IN IP4 127.0.0.1\nt=0 0\n" +
		"m=application 9 udp wb\nm=audio 9 RTP/AVP 0\nm=image 9 udptl t38\n"))
	if err != nil {
		t.Fatal(err)
	}
	other, _ := open(t, from("127.0.0.1"))
	other.sdp.resume(State{Dialog: signaling.DialogState{LocalSDP: answer}}, nil)
	for _, l := range []*Leg{l, other} {
		offer, err := l.LocalOffer()
		if err != nil {
			t.Fatal(err)
		}
		var kinds []string
		for line := range strings.Lines(string(offer)) {
			if m, ok := strings.CutPrefix(line, "m="); ok {
				kinds = append(kinds, strings.Join(strings.Fields(m)[:1], ""))
			}
		}
		if got := strings.Join(kinds, " "); got != "application audio image" {
			t.Errorf("offered %s:\n%s", got, offer)
		}
	}
}

// A callee cannot turn off the SRTP that we have asked for.
func TestPlainOfferInAnEncryptedCall(t *testing.T) {
	l, _ := open(t, from("127.0.0.1"))
	l.Encrypt(offeranswer.Profile{Keying: offeranswer.SDES})
	_, err := l.Offer([]byte("v=0\no=- 1 1 IN IP4 127.0.0.1\ns=-\nc=IN IP4 127.0.0.1\nt=0 0\nm=audio 9 RTP/AVP 0\n"))
	if err == nil || l.Explain(err).Status != 488 {
		t.Errorf("%v, want 488", err)
	}
}

// sdpWith returns a description of an endpoint, with its payload types and further lines.
func sdpWith(types string, lines ...string) []byte {
	return []byte("v=0\no=- 1 1 IN IP4 127.0.0.1\ns=-\nc=IN IP4 127.0.0.1\nt=0 0\nm=audio 9 RTP/AVP " + types + "\n" + strings.Join(lines, "\n"))
}

func offerTo(t *testing.T, l *Leg, offer []byte) string {
	t.Helper()
	answer, err := l.Offer(offer)
	if err != nil {
		t.Fatal(err)
	}
	return string(answer)
}

func TestStreamThatStartsOneWayIsNoHold(t *testing.T) {
	for directions, want := range map[string]bool{
		"sendonly": false, "sendonly sendonly": false, "inactive sendonly": false, "recvonly": false,
		"inactive": true, "sendrecv sendonly": true, "sendonly sendrecv sendonly": true, "recvonly sendonly": true,
	} {
		l, _ := open(t, from("127.0.0.1"))
		for direction := range strings.FieldsSeq(directions) {
			offerTo(t, l, sdpWith("0", "a="+direction))
		}
		if l.OnHold() != want {
			t.Errorf("after %s the call is on hold: %v", directions, !want)
		}
	}
}

// RFC 4028 section 7.4, RFC 3264 section 8.
func TestVersionChangesOnlyWithTheAnswer(t *testing.T) {
	l, _ := open(t, from("127.0.0.1"))
	first, again := offerTo(t, l, sdpWith("0")), offerTo(t, l, sdpWith("0"))
	if _, err := l.Offer(sdpWith("99")); err == nil {
		t.Error("an offer without a codec is accepted")
	}
	afterRefusal, changed := offerTo(t, l, sdpWith("0")), offerTo(t, l, sdpWith("8"))
	if again != first || afterRefusal != first || offeranswer.VersionOf([]byte(changed)) != offeranswer.VersionOf([]byte(first))+1 {
		t.Errorf("the answers:\n%s\n%s\n%s\n%s", first, again, afterRefusal, changed)
	}
}

func TestOfferBeginsWithTheCodecInUse(t *testing.T) {
	l, _ := open(t, from("127.0.0.1"))
	offerTo(t, l, sdpWith("9 0"))
	if offer, err := l.LocalOffer(); err != nil || !strings.Contains(string(offer), "RTP/AVP 9 0 8") {
		t.Errorf("%v\n%s", err, offer)
	}
}

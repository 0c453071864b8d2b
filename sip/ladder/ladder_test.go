package ladder

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

var (
	began = time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	phone = netip.MustParseAddrPort("192.0.2.1:5060")
)

// sip is a message of a call: "INVITE 1", or "200 OK / INVITE 1".
func sip(callID, what string, more ...string) []byte {
	first, cseq, response := strings.Cut(what, " / ")
	method, number, _ := strings.Cut(cseq, " ")
	if response {
		first = "SIP/2.0 " + first
	} else {
		method, number, _ = strings.Cut(what, " ")
		first = method + " sip:secret@example.com SIP/2.0"
	}
	lines := append([]string{first, "Via: SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK1", "To: <sip:1@example.com>" + map[bool]string{true: ";tag=b"}[response || method == "BYE" || method == "ACK"],
		"i: " + callID, "CSeq: " + number + " " + method}, more...)
	return []byte(strings.Join(lines, "\r\n") + "\r\n\r\n")
}

// told returns the messages of steps as text.
func told(t *testing.T, details ...string) string {
	t.Helper()
	var steps []store.CallStep
	for _, d := range details {
		if d != "" {
			steps = append(steps, store.CallStep{Step: Step, Detail: d})
		}
	}
	rest, messages, omitted := Split(append(steps, store.CallStep{Step: "answer"}))
	if len(rest) != 1 || rest[0].Step != "answer" {
		t.Errorf("the other steps are %+v", rest)
	}
	var b strings.Builder
	for _, m := range messages {
		way := map[bool]string{true: ">", false: "<"}[m.Sent]
		fmt.Fprintf(&b, "%s%s %s", way, m.With.Kind, m.Method)
		if m.Status != 0 {
			fmt.Fprintf(&b, " %d %s", m.Status, m.Reason)
		}
		if m.Media != "" {
			fmt.Fprintf(&b, " (%s)", m.Media)
		}
		if m.Copies > 0 {
			fmt.Fprintf(&b, " x%d", m.Copies+1)
		}
		b.WriteString("\n")
	}
	if omitted > 0 {
		fmt.Fprintf(&b, "%d omitted\n", omitted)
	}
	return b.String()
}

const offer = "v=0\r\no=- 1 1 IN IP4 192.0.2.1\r\ns=secret\r\nm=audio 4000 RTP/AVP 8 0 96 101\r\na=rtpmap:96 opus/48000/2\r\na=rtpmap:101 telephone-event/8000\r\n"

func TestMessagesOfACall(t *testing.T) {
	b := NewTracker("n1", clockwork.NewFakeClockAt(began))
	seen := func(sent bool, raw []byte) { b.Observe(sent, phone, raw) }
	invite := append(sip("a@b", "INVITE 1", "Authorization: Digest secret", "Content-Type: application/sdp"), offer...)
	seen(false, invite)
	seen(true, sip("a@b", "100 Trying / INVITE 1"))
	seen(false, invite)
	l := b.Claim("a@b", Peer{Kind: Caller})
	seen(true, sip("a@b", "200 OK / INVITE 1"))
	seen(false, sip("a@b", "ACK 1"))
	seen(false, sip("another", "BYE 9"))
	first := l.Take(false)
	if l.Settled() || l.Take(false) != "" {
		t.Error("settled before a BYE, or something told twice")
	}
	dial := l.Dials(nil, Carrier)
	if dial == nil {
		t.Error("no dial")
	}
	l.Follow("leg", Peer{Kind: Carrier, Name: "carrier.example"})
	seen(true, sip("leg", "INVITE 7"))
	seen(false, sip("leg", "486 Busy\x1b Here / INVITE 7"))
	seen(true, sip("leg", "ACK 7"))
	seen(true, sip("a@b", "BYE 2"))
	second := l.Take(false)
	if l.Settled() {
		t.Error("settled before the response to the BYE")
	}
	seen(false, sip("a@b", "200 OK / BYE 2"))
	if l.Settled() {
		t.Error("settled before the last messages are taken")
	}
	last := l.Take(true)
	if !l.Settled() {
		t.Error("not settled")
	}
	l.Close()
	seen(false, sip("a@b", "BYE 3"))
	want := `<caller INVITE (PCMA PCMU opus) x2
>caller INVITE 100 Trying
>caller INVITE 200 OK
<caller ACK
>carrier INVITE
<carrier INVITE 486 Busy? Here
>carrier ACK
>caller BYE
<caller BYE 200 OK
`
	if got := told(t, first, second, last); got != want {
		t.Errorf("%s", got)
	}
	if strings.Contains(first+last, "secret") {
		t.Errorf("what nobody is to read is kept: %s", first+last)
	}
	if len(b.dialogs) != 0 {
		t.Errorf("%d dialogs are left", len(b.dialogs))
	}
}

// A challenged phone retries with the same Call-ID.
func TestSecondCallWithTheSameCallID(t *testing.T) {
	b := NewTracker("n1", clockwork.NewFakeClockAt(began))
	b.Observe(false, phone, sip("x", "INVITE 1"))
	first := b.Claim("x", Peer{Kind: Caller})
	b.Observe(true, phone, sip("x", "401 Unauthorized / INVITE 1"))
	b.Observe(false, phone, sip("x", "ACK 1"))
	b.Observe(false, phone, sip("x", "INVITE 2"))
	second := b.Claim("x", Peer{Kind: Caller})
	first.Close()
	b.Observe(true, phone, sip("x", "200 OK / INVITE 2"))
	if got := told(t, first.Take(true)); got != "<caller INVITE\n>caller INVITE 401 Unauthorized\n<caller ACK\n" {
		t.Errorf("first:\n%s", got)
	}
	if got := told(t, second.Take(true)); got != "<caller INVITE\n>caller INVITE 200 OK\n" {
		t.Errorf("second:\n%s", got)
	}
}

// The log is bounded: it keeps a call's first and last messages.
func TestBounds(t *testing.T) {
	b := NewTracker("n1", clockwork.NewFakeClockAt(began))
	for i := range 3 * maxUnclaimed {
		b.Observe(false, phone, sip(fmt.Sprint("stranger ", i), "INVITE 1"))
	}
	if len(b.dialogs) != maxUnclaimed || len(b.unclaimed) != maxUnclaimed {
		t.Errorf("%d dialogs, %d unclaimed", len(b.dialogs), len(b.unclaimed))
	}
	l := b.Claim("long", Peer{Kind: Caller})
	for i := range 1000 {
		b.Observe(false, phone, sip("long", fmt.Sprint("INFO ", i)))
	}
	for i := range 2 * maxPeers {
		l.Follow(fmt.Sprint("leg ", i), Peer{Kind: Node})
	}
	first, last := l.Take(false), l.Take(true)
	if got := strings.Count(told(t, first, last), "INFO"); got != maxFirst+maxLast {
		t.Errorf("%d messages are kept", got)
	}
	if !strings.HasSuffix(told(t, last), fmt.Sprint(1000-maxFirst-maxLast, " omitted\n")) || len(l.peers) != maxPeers {
		t.Errorf("%s, %d peers", last[len(last)-60:], len(l.peers))
	}
}

func TestWhatIsNoMessage(t *testing.T) {
	b := NewTracker("n1", clockwork.NewFakeClockAt(began))
	l := b.Claim("x", Peer{})
	for _, raw := range []string{"", "\r\n", "INVITE", "i: x", "SIP/2.0 abc\r\ni: x\r\n\r\n", "BYE x SIP/2.0\r\nCall-ID: x\r\nCSeq: many BYE\r\n\r\n", "BYE x SIP/2.0\r\nCall-ID: x\r\n\r\n"} {
		b.Observe(false, phone, []byte(raw))
	}
	if got := l.Take(true); got != "" {
		t.Error(got)
	}
	var none *Tracker
	nobody := none.Claim("x", Peer{})
	nobody.Follow("y", Peer{})
	nobody.Close()
	if nobody.Take(true) != "" || !nobody.Settled() {
		t.Error("messages without a book")
	}
}

func TestMediaInAWord(t *testing.T) {
	for sdp, want := range map[string]string{
		offer:                                  "PCMA PCMU opus",
		offer + "a=sendonly\r\n":               "PCMA PCMU opus sendonly",
		"v=0\r\nm=audio 0 RTP/AVP 0\r\n":       "no audio",
		"v=0\nm=audio 9 RTP/AVP 0 8 9 18 13\n": "PCMU PCMA G722 …",
		"v=0\r\nm=video 9 RTP/AVP 99\r\nm=audio 9 RTP/AVP 18\r\na=inactive\r\n": "G729 inactive",
		"Signal=1": "",
		"":         "",
	} {
		if got := mediaOf([]byte(sdp)); got != want {
			t.Errorf("%q: %q, want %q", sdp, got, want)
		}
	}
}

// The cost of tracing one message.
func BenchmarkObserve(b *testing.B) {
	tracker := NewTracker("n1", clockwork.NewRealClock())
	raw := append(sip("x", "INVITE 1", "Content-Type: application/sdp"), offer...)
	l := tracker.Claim("x", Peer{})
	for b.Loop() {
		tracker.Observe(true, phone, raw)
	}
	_ = l.Take(true)
}

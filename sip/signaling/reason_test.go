package signaling

import (
	"errors"
	"testing"
)

func TestQ850In(t *testing.T) {
	for header, want := range map[string]uint8{
		`Q.850;cause=16`: 16,
		`q.850 ; text="a, b;cause=1" ; Cause = 017`:          17,
		`SIP;cause=200;text="Q.850;cause=9", Q.850;cause=31`: 31,
		`Q.850;cause=127;location=LN`:                        127,
		`SIP;cause=486`:                                      0,
		`Q.850`:                                              0,
		`Q.850;cause=128`:                                    0,
		`Q.850;cause=-1`:                                     0,
		`Q.850;cause=99999999999999999999;text="no closing quote`: 0,
		``: 0,
	} {
		if got := q850In(header); got != want {
			t.Errorf("%s: got %d, want %d", header, got, want)
		}
	}
}

// The cause is found in the second of two header fields, and a refusal carries it as a BYE does.
func TestQ850IsSentAndReceived(t *testing.T) {
	h := newAnswering()
	e := serve(t, Config{}, h)
	p := newPeer(t, address0(e, "udp"))
	p.call()
	p.ask("BYE", "", "Reason: SIP;cause=200", "Reason: Q.850;cause=31")
	if end := wait(t, h.ended, "the end"); end.Q850() != 31 {
		t.Errorf("the BYE has the reason %q", end.Reason)
	}

	h = newAnswering()
	callee := serve(t, Config{}, before(h))
	result := make(chan error, 1)
	go func() {
		_, _, err := e.Dial(t.Context(), DialRequest{Target: "sip:bob@" + address0(callee, "udp").String(), Offer: []byte(testOffer)}, newRecorder())
		result <- err
	}()
	if err := wait(t, h.dialogs, "the early dialog").Hangup(t.Context(), ReasonFor(486, 17, "busy")); err != nil {
		t.Fatal(err)
	}
	if refused, is := errors.AsType[*StatusError](wait(t, result, "the refusal")); !is || refused.Status != 486 || refused.Q850 != 17 {
		t.Errorf("the refusal is %+v", refused)
	}
}

package ladder

import (
	"testing"

	"github.com/jonboulle/clockwork"
)

func TestLaterLegsNameTheFirst(t *testing.T) {
	tracker := NewTracker("a", clockwork.NewFakeClockAt(began))
	tracker.Observe(false, phone, sip("unclaimed", "INVITE 1"))
	tracker.Claim("caller", Peer{Kind: Caller}).Follow("focus", Peer{Kind: Node})
	second := tracker.Claim("", Peer{})
	second.Correlate("caller")
	second.Follow("callee", Peer{Kind: Phone})
	for callID, want := range map[string]string{"caller": "", "focus": "caller", "callee": "caller", "unclaimed": "", "unknown": ""} {
		if got := tracker.Correlation(sip(callID, "BYE 2")); got != want {
			t.Errorf("%s: %q, want %q", callID, got, want)
		}
	}
}

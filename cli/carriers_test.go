package cli

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestTestCallShowsAStatusOnlyIfThereIsOne(t *testing.T) {
	var out strings.Builder
	err := showTestCall(printer{w: &out}, v1.TestCall{Attempts: []v1.Attempt{
		{Carrier: "a", Outcome: "failed", Reason: "timeout"},
		{Carrier: "b", Outcome: "failed", SIPStatus: 403, Reason: "Forbidden"},
	}})
	if want := "a: failed after 0s (timeout)\nb: failed after 0s (403 Forbidden)\n"; err != nil || !strings.HasPrefix(out.String(), want) {
		t.Errorf("%v\n%s", err, &out)
	}
}

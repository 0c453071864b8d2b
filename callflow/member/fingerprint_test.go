package member

import (
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

func TestCallerIDFingerprints(t *testing.T) {
	for _, id := range []string{"", store.Anonymous, "Unavailable", "+266696687", "0000000000", "Ann" + store.BrowserMark} {
		if f := callerIDFingerprint(id, true, true); f != (roster.Fingerprint{}) {
			t.Errorf("a ban of %q would refuse unrelated callers", id)
		}
	}
	asserted, claimed := callerIDFingerprint("+4989123456", true, true), callerIDFingerprint("4989123456", true, false)
	if asserted.CallerID != claimed.CallerID || asserted.Withheld == claimed.Withheld {
		t.Errorf("asserted %+v, claimed %+v", asserted, claimed)
	}
}

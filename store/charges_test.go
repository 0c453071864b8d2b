package store

import "testing"

func TestLedgerWritesDialledNumbersLikeCallers(t *testing.T) {
	for called, want := range map[string]string{"49301234567": "+49301234567", "+49301234567": "+49301234567", "112": "112", "bob": "bob"} {
		if got := PartiesOf(XDR{Service: ServiceOutgoing, Called: called}); got != "to "+want {
			t.Errorf("%s is written as %q", called, got)
		}
		if got := PartiesOf(XDR{Service: ServiceConferencing, Caller: called}); got != "of "+want {
			t.Errorf("the callee %s is written as %q", called, got)
		}
	}
}

package personal

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/internal/telephone"
)

func TestAColleaguesLongerNameStays(t *testing.T) {
	ann := Salt("salt").User("acme", "key", "ann").AlsoShownAs("Ann Lee")
	ann = ann.NotShownAs("Ann Lee").NotShownAs("Mary Ann Lee").NotShownAs("Ann Lee Smith")
	for text, stays := range map[string]bool{
		"refund for Mary Ann Lee": true, "Ann Lee Smith has paid": true, "refund for Ann Lee": false, "Mary Ann Lee and Ann Lee": false,
	} {
		if got := ann.ScrubProse(text); (got == text) != stays {
			t.Errorf("%q becomes %q; want it to stay: %t", text, got, stays)
		}
	}
}

func TestAuditEntriesOfANumber(t *testing.T) {
	number, err := Salt("salt").Number(telephone.Country{}, "+49891234567")
	if err != nil {
		t.Fatal(err)
	}
	const fields = `[{"name":"number","new":"49891234567"},{"name":"codeSpace","new":"49891234567"}]`
	for kind, want := range map[string]int{"number": 0, HoldKind: 2} {
		if got := (AuditEntry{Subject: number, Kind: kind}).ScrubFields(fields); strings.Count(got, "49891234567") != want {
			t.Errorf("the entry of a %s becomes %s, want the number %d times", kind, got, want)
		}
	}
}

package registrar

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestAdoptedBindingsGiveWayToTheirOriginals(t *testing.T) {
	now, user := time.Now(), store.SIPUser{Username: "ann"}
	original := Binding{User: "ann", Proof: ProofOf(user), URI: "sip:ann@phone", Node: store.Place{Site: "a", Node: "a-1"}, Changed: now,
		Until: now.Add(time.Hour)}
	var copied, own Table
	want := func(n int, when string) {
		t.Helper()
		if got := own.Of("ann", now); len(got) != n || n > 0 && got[0].Node.Site != "b" {
			t.Fatalf("%s: %+v", when, got)
		}
	}
	copied.Learn([]Binding{original}, now)
	own.Adopt(&copied, "b", now)
	want(1, "after the loss")
	if phones := Phones(user, append(own.Of("ann", now), original)); len(phones) != 1 || phones[0].Adopted {
		t.Errorf("beside its original: %+v", phones)
	}
	own.Retract([]Binding{original})
	want(1, "the site is back")
	original.Changed = now.Add(time.Second)
	own.Retract([]Binding{original})
	want(0, "the phone has registered there again")
	copied.Learn([]Binding{original}, now)
	own.Adopt(&copied, "b", now)
	want(1, "after a second loss")
}

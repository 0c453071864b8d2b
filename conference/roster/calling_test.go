package roster

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// A party who comes to a new focus alone waits some seconds for the other, unless that one still rings.
func TestBridgeWaitsForAPartyThatRings(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for _, calling := range []bool{false, true} {
		r, _ := Start(began, Settings{Pair: true})
		if _, err := r.Return(began, "first", "ann", ParticipantState{Role: store.RoleModerator, Calling: calling}); err != nil {
			t.Fatal(err)
		}
		r.Tick(began.Add(40 * time.Second))
		if r.Ended() == calling {
			t.Errorf("calling: %v, ended: %v", calling, r.Ended())
		}
	}
}

package envelope

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

func TestEnvelopeFormat(t *testing.T) {
	s := New(func() [][]byte { return [][]byte{[]byte("the cluster's secret")} })
	recorded := wiretest.Recorded(t, "envelope", s.Seal("label", []byte("state")))
	if plain, err := s.Open("label", recorded); err != nil || string(plain) != "state" || !s.Current()(recorded) {
		t.Errorf("got %q, %v", plain, err)
	}
}

package member

import (
	"testing"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

func TestBridgeOf(t *testing.T) {
	for name, c := range map[string]struct {
		saved Saved
		want  store.RoomID
	}{
		"bridge":  {Saved{Found: &SavedRoom{Room: conference.Spec{TwoParty: true, Room: store.Room{ID: "1"}}}}, "1"},
		"room":    {Saved{Found: &SavedRoom{Room: conference.Spec{Room: store.Room{ID: "2"}}}}, ""},
		"outside": {},
	} {
		checkpoint, err := call.EncodeCheckpoint(call.Snapshot{}, c.saved)
		if got := BridgeOf(checkpoint); err != nil || got != c.want {
			t.Errorf("%s: %q, %v; want %q", name, got, err, c.want)
		}
	}
}

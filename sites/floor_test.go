package sites

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// Raising the epochs moves no conference that runs, and leaves nothing behind.
func TestRaiseEpochs(t *testing.T) {
	a, _ := two()
	c := a.cluster("a1")
	locate := func(room store.RoomID) Assignment {
		got, err := c.Locate(t.Context(), store.Room{ID: room, HomeSite: "a"}, Assignment{})
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	running := locate("running")
	if err := c.RaiseEpochs(t.Context(), 5000); err != nil {
		t.Fatal(err)
	}
	if again, next := locate("running"), locate("next"); again != running || next.Epoch <= 5000 {
		t.Errorf("%+v became %+v; the next room got %+v", running, again, next)
	}
	if _, left := c.Current(noRoom); left {
		t.Error("the placeholder is still assigned")
	}
}

package revision

import (
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestALostRevocationIsReplayedBesideALaterEdit(t *testing.T) {
	device := func(id store.DeviceID, name string, tag store.DeviceTag) store.Device {
		return store.Device{ID: id, Name: name, Credential: store.DeviceCredential{Tag: tag}}
	}
	row := func(list ...store.Device) Row { return Row{string(store.DevicesOf(list))} }
	desk, edited := device("1", "Desk", "a"), device("1", `"Credential":{"Tag":"b"}`, "a")
	stolen, reset := device("2", "App", "b"), device("2", "App", "c")
	for _, c := range []struct {
		after, want Row
		conflict    bool
	}{
		{row(desk), row(edited), false},
		{row(desk, reset), row(edited, reset), false},
		{row(device("1", "Hall", "a"), stolen), row(edited, stolen), true},
	} {
		columns := []string{devicesColumn}
		got, conflict := Layout{Columns: columns}.Merge(Change{row(desk, stolen), c.after}, row(edited, stolen), Later{Made: columns})
		if !slices.Equal(got, c.want) || conflict != c.conflict || slices.Contains(devicesIn(got[0]).Tags(), "b") != conflict {
			t.Errorf("%v is replayed as %v, conflict %v", c.after, got, conflict)
		}
	}
}

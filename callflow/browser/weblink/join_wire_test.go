package weblink

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Any node verifies a link, also one of a later release.
func TestJoinTokenFormat(t *testing.T) {
	keys := Keys(func() [][]byte { return [][]byte{[]byte("the cluster's secret")} })
	room := store.Room{ID: "room", HostCode: "987654", GuestCode: "123456"}
	link := Join{Host: true, Name: "Alice", Until: time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)}
	path, err := keys.Sign(room, link)
	if err != nil {
		t.Fatal(err)
	}
	_, token, _ := strings.Cut(string(wiretest.FrozenBytes(t, "join", []byte(path))), "#")
	if got, err := keys.Verify(room, token, link.Until.Add(-time.Hour)); err != nil || got != link {
		t.Errorf("got %+v, %v", got, err)
	}
}

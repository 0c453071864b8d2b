package weblink

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Any node verifies a link, also one of a later release.
func TestCallTokenFormat(t *testing.T) {
	keys := func() [][]byte { return [][]byte{[]byte("the cluster's secret")} }
	link := Call{Customer: "customer", Version: 2, To: "alice", User: true, Group: true, Target: "target", Name: "Alice",
		Until: time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)}
	path, err := SignCall(keys, link)
	if err != nil {
		t.Fatal(err)
	}
	_, token, _ := strings.Cut(string(wiretest.FrozenBytes(t, "call", []byte(path))), "=")
	if got, err := VerifyCall(keys, token, link.Until.Add(-time.Hour)); err != nil || got != link {
		t.Errorf("got %+v, %v", got, err)
	}
}

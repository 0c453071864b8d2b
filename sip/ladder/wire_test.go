package ladder

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Parts are stored with a call's trace, and later releases read them.
func TestStoredJSONIsFrozen(t *testing.T) {
	wiretest.Frozen(t, "part", part{
		Node:  "west/a",
		Peers: []Peer{{Kind: "caller", Name: "Ann", Address: "192.0.2.2:5060"}},
		Messages: []Message{
			{Micros: 1777636800000000, Sent: true, Method: "INVITE", Status: 200, Reason: "OK", CSeq: 1, Media: "PCMU", Copies: 2},
		},
		Omitted: 3,
	})
}

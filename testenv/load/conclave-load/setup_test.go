package main

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// The commands fail unless every answered caller has got in, and none on offline credit.
func TestBurstAtADistantDatabase(t *testing.T) {
	testenv.Long(t)
	said, err := runCommand(t, "burst", "--callers", "48", "--rate", "24", "--accounts", "12", "--store", postgres.Start(t), "--round-trip", "80ms")
	if err != nil || !strings.Contains(said, "48 usage records") {
		t.Errorf("%v\n%s", err, said)
	}
}

func TestFlood(t *testing.T) {
	testenv.Long(t)
	said, err := runCommand(t, "flood", "--rate", "10", "--for", "5s", "--stay", "6s")
	if err != nil || !strings.Contains(said, "50 calls: 50 answered") {
		t.Errorf("%v\n%s", err, said)
	}
}

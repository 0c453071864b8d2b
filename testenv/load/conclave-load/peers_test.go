package main

import (
	"encoding/json"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// The peer takes the callers, sends each of them audio, and is measured.
func TestJanus(t *testing.T) {
	testenv.Long(t)
	holdOnPeer(t, tools.Janus, "--janus")
}

func TestRTPEngine(t *testing.T) {
	testenv.Long(t)
	holdOnPeer(t, tools.RTPEngine, "--rtpengine", "--room-size", "2")
}

func holdOnPeer(t *testing.T, peer tools.Tool, flags ...string) {
	tools.Need(t, peer)
	said, err := runCommand(t, append([]string{"hold", "--callers", "8", "--for", "4s", "--json"}, flags...)...)
	if err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	var l stepRow
	// One caller without audio would be an eighth of all.
	if err := json.Unmarshal([]byte(said), &l); err != nil || l.LostPerMille > 100 || l.CPUPerSecond <= 0 || l.Memory <= 0 {
		t.Errorf("%v\n%s", err, said)
	}
}

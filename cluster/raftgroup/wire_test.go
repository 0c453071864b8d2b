package raftgroup

import (
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// These messages are forwarded to the leader. Package registry freezes the commands and results in their bodies.
func TestForwardingFormat(t *testing.T) {
	wiretest.CheckLines(t, "testdata/forwarding.golden", []string{
		fmt.Sprintf("propose %x", request{kindPropose, []byte("command")}.encode()),
		fmt.Sprintf("sync %x", request{is: kindSync}.encode()),
		fmt.Sprintf("has %x", request{kindHas, []byte(serverID("m1", "disk"))}.encode()),
		fmt.Sprintf("reached %x", request{is: kindReached}.encode()),
		fmt.Sprintf("reaches %x", request{is: kindReaches}.encode()),
		fmt.Sprintf("done %x", done(encodeIndex(300)).encode()),
		fmt.Sprintf("not-leader %x", answer{is: statusNotLeader}.encode()),
		fmt.Sprintf("unknown %x", answer{is: statusUnknown}.encode()),
		fmt.Sprintf("failed %x", answer{is: statusFailed}.encode()),
		fmt.Sprintf("address %s", serverAddress(serverID("m1", "disk"), "192.0.2.1:7941")),
	})
}

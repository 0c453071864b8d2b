package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
)

// The edge calls the forwarding target, and the node behind it mixes the caller. So the early media takes a media link.
func TestEarlyMediaThroughAnEdge(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 2*time.Minute)
	c := startClusterWith(t, ctx, flags{"--country", "DE"}, []string{"inside1", "inside2", "edge"})
	network, w := startRun(t, ctx), loadWords(t) // it asks for an access code, and answers only when it gets one
	command(t, ctx, network, "numbers", "add", "555123", "--early-media")
	command(t, ctx, c.nodes["inside1"], "numbers", "add", "4989111", "--forward", "sip:555123@"+network.SIP(), "--account", "acme-1")
	caller := phone(t, 3, baresip.Options{})
	must(t, caller.Dial(ctx, "4989111", c.nodes["edge"].SIP()))
	w.hears(ctx, caller, prompt.EnterCode)
	if strings.Contains(caller.Log(), "SIP/2.0 200") {
		t.Error("early media has answered the caller")
	}
}

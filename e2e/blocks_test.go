package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The limit of inbound calls counts those of both sites, and a block at one site ends the calls at the other.
func TestBlocksAndLimitsHoldAtAllSites(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 3*time.Minute)
	c := startCluster(t, ctx, []string{"a1"}, []string{"b1"})
	a, b := c.nodes["a1"], c.nodes["b1"]
	desk := baresip.Start(t, baresip.Options{Name: "desk", Tone: tone.Caller(3), Answers: true})
	command(t, ctx, a, "tariffs", "set-rate", "Standard", "0.02", "--service", "incoming")
	command(t, ctx, a, "accounts", "edit", "acme-1", "--max-inbound-calls", "1")
	command(t, ctx, a, "numbers", "add", "4930111", "--forward", "sip:desk@"+desk.Address(), "--account", "acme-1")
	first, second := phone(t, 2, baresip.Options{}), phone(t, 4, baresip.Options{})
	must(t, first.Call(ctx, "4930111", b.SIP()))
	if err := second.Call(ctx, "4930111", a.SIP()); err == nil || !strings.Contains(err.Error(), "486") {
		t.Errorf("a second inbound call, at the other site: %v", err)
	}
	host, guest := c.call(0, "a1"), c.call(1, "b1")
	must(t, host.Hears(ctx, tone.Caller(1), 500*time.Millisecond))

	if said := command(t, ctx, a, "customers", "block", "Acme"); !strings.Contains(said, "its calls have ended") {
		t.Error(said)
	}
	for _, p := range []*baresip.Phone{first, desk, host, guest} {
		_, err := p.Closed(ctx)
		must(t, err)
	}
	c.balanced()
	command(t, ctx, b, "customers", "unblock", "Acme")
	must(t, second.Call(ctx, "4930111", b.SIP()))
	must(t, second.Hears(ctx, tone.Caller(3), 3*time.Second))
}

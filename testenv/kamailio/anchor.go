package kamailio

import (
	"context"
	_ "embed"
	"net/netip"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/tools"
)

//go:embed anchor.cfg
var anchorConfiguration string

// StartAnchor runs a proxy at a UDP address until the test ends. It sends all calls to one server, tracks their dialogs, and anchors
// their media in rtpengine. It returns the process ids of both programs; Kamailio's workers are children of its process.
func StartAnchor(t testing.TB, address, server netip.AddrPort) (pids []int) {
	t.Helper()
	tools.Need(t, tools.RTPEngine)
	ctx, cancel := context.WithTimeout(t.Context(), startTime)
	defer cancel()
	control := loopback.Address(loopback.Ports(t, 1))
	gateway := startGateway(t, ctx, control, 400, "--log-level=3", "--delete-delay=0")
	proxy := startRelay(t, nil, strings.Replace(anchorConfiguration, "GATEWAY", control, 1), address, server)
	return []int{proxy.PID(), gateway.PID()}
}

package kamailio

import (
	"context"
	_ "embed"
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

//go:embed transit.cfg
var transitConfiguration string

// StartTransit runs a carrier's proxy at a UDP address in a namespace, until the test ends. It sends new calls to one server, stays in
// their route, and tracks their dialogs. Requests in a dialog may come from any host. Media goes directly between the endpoints.
func StartTransit(t testing.TB, in *netns.Namespace, address, server netip.AddrPort) {
	t.Helper()
	startRelay(t, in, transitConfiguration, address, server)
}

func startRelay(t testing.TB, in *netns.Namespace, configuration string, address, server netip.AddrPort) *process.Process {
	t.Helper()
	tools.Need(t, tools.Kamailio)
	var text strings.Builder
	file := filepath.Join(t.TempDir(), "kamailio.cfg")
	err := template.Must(template.New("").Parse(configuration)).Execute(&text, map[string]any{"Address": address, "Server": server})
	if err = errors.Join(err, os.WriteFile(file, []byte(text.String()), 0o600)); err != nil {
		t.Fatalf("configuring Kamailio: %v", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), startTime)
	defer cancel()
	return startProxy(t, ctx, in, file, address.String())
}

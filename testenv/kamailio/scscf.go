package kamailio

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template"

	_ "embed"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

//go:embed scscf.cfg
var scscfConfiguration string

// IMSDomain is the home network of an SCSCF's subscribers.
const IMSDomain = "ims.example"

// Subscriber is a user of an IMS, or a phone in another network.
type Subscriber struct {
	// Name is the user in its phone's From, and Number its public identity, with a plus sign.
	Name, Number string
	Contact      string // the SIP URI of its phone
	// Originating and Terminating are its filter criteria: they send its calls to the application server.
	Originating, Terminating bool
}

// SCSCF is a running proxy that stands in for an S-CSCF. It accepts an INVITE from the application server only with the original
// dialog identifier and the charging vector that it has sent there. Media goes directly between the endpoints.
type SCSCF struct {
	// Address is the HOST:PORT of SIP over UDP and TCP.
	Address string

	proxy *process.Process
}

// StartSCSCF starts one, which ends with the test. server is the HOST:PORT of the application server.
func StartSCSCF(t testing.TB, server string, subscribers ...Subscriber) *SCSCF {
	t.Helper()
	tools.Need(t, tools.Kamailio)
	dir, s := t.TempDir(), &SCSCF{Address: loopback.Address(loopback.Ports(t, 1))}
	var text strings.Builder
	err := template.Must(template.New("").Parse(scscfConfiguration)).Execute(&text,
		map[string]any{"Address": s.Address, "Server": server, "Domain": IMSDomain, "Subscribers": subscribers})
	file := filepath.Join(dir, "kamailio.cfg")
	if err == nil {
		err = os.WriteFile(file, []byte(text.String()), 0o600)
	}
	if err != nil {
		t.Fatalf("configuring Kamailio: %v", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), startTime)
	defer cancel()
	s.proxy = startProxy(t, ctx, nil, file, s.Address)
	return s
}

// Log returns what the proxy has written so far. For each INVITE that comes back from the application server it has a line
// "returned CASE for SERVED-USER to REQUEST-URI asserting IDENTITY diverted by DIVERSION".
func (s *SCSCF) Log() string { return logOf(s.proxy) }

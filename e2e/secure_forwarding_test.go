package e2e

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

// A number that is forwarded over TLS reaches a verified host with SRTP. A host without SRTP is called only if the URI allows that.
func TestForwardingOverTLS(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	sign := func() (cert, withKey string) {
		cert, withKey = filepath.Join(t.TempDir(), "crt"), filepath.Join(t.TempDir(), "pem")
		selfsigned.Write(t, cert, withKey, time.Now().AddDate(1, 0, 0))
		public, err1 := os.ReadFile(cert)
		key, err2 := os.ReadFile(withKey)
		must(t, errors.Join(err1, err2, os.WriteFile(withKey, append(public, key...), 0o600)))
		return cert, withKey
	}
	ca, known := sign()
	_, unknown := sign()
	n := startRun(t, ctx, "--sip-tls-roots", ca)
	caller := phone(t, 0, baresip.Options{})
	for i, c := range []struct {
		certificate string
		encryption  baresip.Encryption
		parameter   string
		refusal     string
	}{
		{certificate: known, encryption: baresip.SDES},
		{certificate: known, parameter: ";srtp=off"},
		{certificate: known, refusal: "SRTP"},
		{certificate: unknown, encryption: baresip.SDES, refusal: "unknown authority"},
	} {
		pbx := phone(t, 1, baresip.Options{TLS: true, Certificate: c.certificate, Encryption: c.encryption, Answers: true})
		at := netip.MustParseAddrPort(pbx.Address())
		uri := "sip:" + pbx.Name() + "@" + netip.AddrPortFrom(at.Addr(), at.Port()+1).String() + ";transport=tls" + c.parameter
		forwarded := "498912345" + string(rune('0'+i))
		command(t, ctx, n, "numbers", "add", forwarded, "--forward", uri, "--account", "conf1234")
		if err := caller.Call(ctx, forwarded, n.SIP()); (err == nil) != (c.refusal == "") {
			t.Fatalf("%+v: %v", c, err)
		}
		if c.refusal == "" {
			talk(t, ctx, caller, 0, pbx, 1)
			must(t, pbx.Hangup(ctx))
			closedByNode(t, ctx, caller)
			continue
		}
		awaitTraceTo(t, ctx, n, uri, c.refusal)
	}
}

// awaitTraceTo waits until the trace of a call to a target has some words.
func awaitTraceTo(t *testing.T, ctx context.Context, n *node.Node, target, words string) {
	t.Helper()
	await(t, ctx, "the trace of the call to "+target+" has "+words, func() (shown string, ok bool) {
		var calls []struct{ ID, To string }
		must(t, n.Read(ctx, &calls, "calls", "list"))
		for _, call := range calls {
			if strings.TrimPrefix(call.To, "+") == strings.TrimPrefix(target, "+") {
				shown += command(t, ctx, n, "calls", "show", call.ID)
			}
		}
		return shown, strings.Contains(shown, words)
	})
}

package settings

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/hostaddress"
)

// machine has its default route at the first of its own addresses.
func machine(own, named string) hostaddress.Machine {
	return hostaddress.Machine{
		Lookup: func(string) (found []netip.Addr, err error) {
			if named == "" {
				return nil, errors.New("no such host")
			}
			for text := range strings.FieldsSeq(named) {
				found = append(found, netip.MustParseAddr(text))
			}
			return found, nil
		},
		Source: func(peer netip.Addr) netip.Addr {
			if slices.Contains(strings.Fields(own), peer.String()) {
				return peer
			}
			return netip.MustParseAddr(strings.Fields(own)[0])
		}}
}

// derived describes the settings of conclave dev, or their error.
func derived(args string, m hostaddress.Machine) string {
	c, f := server.DevConfig(), pflag.NewFlagSet("", pflag.ContinueOnError)
	Bind(f, &c, &Log{})
	if err := errors.Join(f.Parse(strings.Fields(args)), Derive(f, &c, m)); err != nil {
		return err.Error()
	}
	return fmt.Sprintf("sip=%s public=%s tls=%d http=%s portal=%s open=%t private=%t", c.SIP, c.Public, c.SIPTLS.Port, c.Web.HTTP,
		c.Web.PortalURL, c.Web.TrustsLoopback(), c.Integrations.WebhookPrivate)
}

func TestDerivedSettings(t *testing.T) {
	const domain, lan = "--domain Meet.Example.Test. ", "10.0.0.2"
	for _, c := range []struct{ args, own, named, want string }{
		{"", lan, "", "tls=0 http=127.0.0.1:8080 portal= open=true private=true"},
		{domain, lan, "::ffff:192.0.2.1",
			"sip=10.0.0.2:5060 public=192.0.2.1 tls=5061 http=0.0.0.0:443 portal=https://meet.example.test open=false private=false"},
		{domain, "10.0.0.2 192.0.2.1", "192.0.2.1", "sip=192.0.2.1:5060 public= "},
		{domain, "10.0.0.2 2001:db8::1", "2001:db8::1 192.0.2.1", "sip=10.0.0.2:5060,[2001:db8::1]:5060 public=192.0.2.1 "},
		{domain, lan, lan, "sip=10.0.0.2:5060 public= "},
		{domain, "192.0.2.1", "127.0.1.1", "sip=192.0.2.1:5060 public= "},
		{domain, lan, "127.0.1.1", "only to loopback"},
		{domain, lan, "192.0.2.1 192.0.2.2", "several public addresses"},
		{domain, lan, "", "no such host; point the name"},
		{domain + "--sip 10.0.0.2:5070 --public= --sip-tls 0", lan, "", "sip=10.0.0.2:5070 public= tls=0"},
		{domain + "--sip 10.0.0.2:5060 --cluster-dir x", lan, "192.0.2.1", "public= tls=5061"},
		{domain + "--http 127.0.0.1:8080 --portal-url https://localhost", lan, lan, "http=127.0.0.1:8080 portal=https://localhost open=false"},
		{"--self-signed", lan, "", "sip=10.0.0.2:5060 public= tls=5061 http=0.0.0.0:8443 portal=https://10.0.0.2:8443 open=false"},
		{"--self-signed --public 192.0.2.1", lan, "", "portal=https://192.0.2.1:8443"},
		{domain + "--self-signed", lan, lan, "only one of them"},
		{domain + "--tls-cert x", lan, lan, "only one of them"},
		{domain + "--acme-directory=", lan, lan, "write the https URL"},
		{"--domain https://meet.example.test", lan, lan, "write one DNS name"},
		{"--domain *.example.test", lan, lan, "write one DNS name"},
		{"--domain 192.0.2.1", lan, lan, "write one DNS name"},
	} {
		if got := derived(c.args, machine(c.own, c.named)); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestRestartWithoutDNS(t *testing.T) {
	dir := t.TempDir()
	for _, named := range []string{"192.0.2.1", ""} {
		got := derived("--domain meet.example.test", machine("10.0.0.2", named).Remembering(dir))
		if !strings.Contains(got, "public=192.0.2.1") {
			t.Errorf("DNS answers %q: %s", named, got)
		}
	}
}

package pebble

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/nameserver"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Options describe a CA that knows one name.
type Options struct {
	Name     string
	Address  string // IPv4, of the name
	Port     uint16 // where it checks the name, for each order
	Lifetime time.Duration
	Listen   string // its own IPv4 address
}

// CA runs until the test ends.
type CA struct {
	*process.Process
	Flags    []string // that give a node the name and this CA
	RootFile string   // verifies the certificates that it issues
	Roots    *x509.CertPool

	Directory     string // its URL
	DirectoryRoot string // the file that verifies that URL

	management string
}

const configuration = `{"pebble": {"listenAddress": %q, "managementListenAddress": %q, "certificate": %q, "privateKey": %q,
	"tlsPort": %d, "certificateValidityPeriod": %.0f}}`

// Start returns when the CA answers.
func Start(t testing.TB, o Options) *CA {
	t.Helper()
	tools.Need(t, tools.Pebble)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, port := t.TempDir(), loopback.Ports(t, 2)
	cert, key, config := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"), filepath.Join(dir, "pebble.json")
	directory, management := fmt.Sprintf("%s:%d", o.Listen, port), loopback.Address(port+1)
	selfsigned.WriteAt(t, cert, key, time.Now().AddDate(1, 0, 0), o.Listen)
	check(os.WriteFile(config, fmt.Appendf(nil, configuration, directory, management, cert, key, o.Port, o.Lifetime.Seconds()), 0o600))
	ca := &CA{Directory: "https://" + directory + "/dir", DirectoryRoot: cert,
		RootFile: filepath.Join(dir, "root.crt"), Roots: x509.NewCertPool(), management: management}
	ca.Flags = []string{"--domain", o.Name, "--acme-directory", ca.Directory, "--acme-roots", ca.DirectoryRoot}
	ca.Process = process.Start(t, process.Command{Name: "pebble", Path: tools.Pebble.Program,
		Args: []string{"-config", config, "-dnsserver", nameserver.Start(t, o.Name+". A "+o.Address).Addr()},
		Env:  []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "PEBBLE_AUTHZREUSE=0"}})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var root []byte
	check(ca.Poll(ctx, func() (err error) {
		root, err = get("https://" + management + "/roots/0")
		return err
	}))
	ca.Roots.AppendCertsFromPEM(root)
	check(os.WriteFile(ca.RootFile, root, 0o600))
	return ca
}

// Status returns "Valid" or "Revoked" for a certificate that the CA has issued.
func (ca *CA) Status(c *x509.Certificate) (string, error) {
	text, err := get("https://" + ca.management + "/cert-status-by-serial/" + c.SerialNumber.Text(16))
	if err != nil {
		return "", err
	}
	var answer struct{ Status string }
	err = json.Unmarshal(text, &answer)
	return answer.Status, err
}

func get(url string) ([]byte, error) {
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}
	res, err := (&http.Client{Transport: transport, Timeout: time.Minute}).Get(url)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	return io.ReadAll(res.Body)
}

package server

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/certfile"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

// pair names files for a certificate and its key, and makes them.
func pair(t *testing.T, until time.Time) (cert, key string) {
	dir := t.TempDir()
	cert, key = filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")
	selfsigned.Write(t, cert, key, until)
	return cert, key
}

// The API is served by HTTPS alone, and a new certificate is taken while the node runs.
func TestHTTPS(t *testing.T) {
	c := labConfig(t)
	c.Web.Certificate.TLSCert, c.Web.Certificate.TLSKey = pair(t, time.Now().AddDate(1, 0, 0))
	l := newLab(t, c)
	l.run()
	ask := func(version uint16) (*x509.Certificate, error) {
		text, err := os.ReadFile(c.Web.Certificate.TLSCert)
		if err != nil {
			t.Fatal(err)
		}
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(text)
		client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots, MaxVersion: version}}}
		res, err := client.Get("https://" + c.Web.HTTP + "/api/v1/rooms")
		if err != nil {
			return nil, err
		}
		defer res.Body.Close()
		if res.StatusCode != http.StatusOK {
			t.Errorf("rooms: %s", res.Status)
		}
		return res.TLS.PeerCertificates[0], nil
	}
	first, err := ask(tls.VersionTLS12)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ask(tls.VersionTLS11); err == nil {
		t.Error("TLS 1.1 is spoken")
	}
	if res, err := http.Get("http://" + c.Web.HTTP + "/api/v1/rooms"); err != nil || res.StatusCode != http.StatusBadRequest {
		t.Errorf("plain HTTP: %v, %v", res, err)
	}
	selfsigned.Write(t, c.Web.Certificate.TLSCert, c.Web.Certificate.TLSKey, time.Now().AddDate(2, 0, 0))
	for { // it trusts the new one alone
		l.clock.Advance(certfile.ReloadInterval)
		if second, err := ask(0); err == nil && !second.Equal(first) {
			return
		}
		if t.Context().Err() != nil {
			t.Fatal("the new certificate was never taken")
		}
	}
}

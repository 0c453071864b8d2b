package selfsigned

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"testing"
	"time"
)

// Write writes a certificate for 127.0.0.1 that signed itself, and its key. It holds since a year ago.
func Write(t testing.TB, cert, key string, until time.Time) {
	t.Helper()
	WriteAt(t, cert, key, until, "127.0.0.1")
}

// WriteAt is Write for another IP address.
func WriteAt(t testing.TB, cert, key string, until time.Time, address string) {
	t.Helper()
	write(t, cert, key, &x509.Certificate{NotAfter: until, IPAddresses: []net.IP{net.ParseIP(address)},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
}

// WriteNamed is Write with the address also as a name, because Linphone's TLS library compares only names.
func WriteNamed(t testing.TB, cert, key string, until time.Time) {
	t.Helper()
	const address = "127.0.0.1"
	write(t, cert, key, &x509.Certificate{NotAfter: until, Subject: pkix.Name{CommonName: address}, DNSNames: []string{address},
		IPAddresses: []net.IP{net.ParseIP(address)}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
}

// WriteFor is like Write, but the certificate is for a DNS name alone, and clients can use it too.
func WriteFor(t testing.TB, cert, key string, until time.Time, name string) {
	t.Helper()
	write(t, cert, key, &x509.Certificate{NotAfter: until, Subject: pkix.Name{CommonName: name}, DNSNames: []string{name},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}})
}

func write(t testing.TB, cert, key string, template *x509.Certificate) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	serial, err := rand.Int(rand.Reader, big.NewInt(1<<62))
	if err != nil {
		t.Fatal(err)
	}
	template.SerialNumber, template.NotBefore = serial, time.Now().AddDate(-1, 0, 0)
	template.IsCA, template.BasicConstraintsValid, template.KeyUsage = true, true, x509.KeyUsageDigitalSignature|x509.KeyUsageCertSign
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		t.Fatal(err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	for name, block := range map[string]*pem.Block{cert: {Type: "CERTIFICATE", Bytes: der}, key: {Type: "PRIVATE KEY", Bytes: secret}} {
		if err := os.WriteFile(name, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

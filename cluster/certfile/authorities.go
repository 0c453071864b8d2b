package certfile

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"sync"
	"time"
)

// Authorities are the CA certificates in a PEM file. It is safe for concurrent use.
type Authorities struct {
	flag, file string

	mu     sync.Mutex
	list   []*x509.Certificate
	readAt time.Time
}

// OpenAuthorities reads a file. Errors name it by flag.
func OpenAuthorities(flag, file string) (*Authorities, error) {
	a := &Authorities{flag: flag, file: file}
	return a, a.read()
}

// Current returns the certificates, at most ReloadInterval old.
func (a *Authorities) Current() []*x509.Certificate {
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.readAt) >= ReloadInterval {
		_ = a.read() // an emptied file trusts nobody; an unreadable one changes nothing
	}
	return a.list
}

func (a *Authorities) read() error {
	a.readAt = time.Now()
	text, err := os.ReadFile(a.file)
	if err != nil {
		return fmt.Errorf("%s: %w; name a file in PEM that the node's user may read", a.flag, err)
	}
	var list []*x509.Certificate
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			list = append(list, c)
		}
	}
	a.list = list
	if list == nil {
		return fmt.Errorf("%s %s has no certificate in PEM; add those of the carriers, or of their CAs", a.flag, a.file)
	}
	return nil
}

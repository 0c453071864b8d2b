package client

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"strings"
)

// Trust sets the client's TLS configuration, for example to trust a private CA (RootCAs).
func (c *Client) Trust(config *tls.Config) {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig = config
	c.http.Transport = transport
}

// explain adds the fix to an error about HTTPS.
func explain(err error) error {
	var unknown x509.UnknownAuthorityError
	var name x509.HostnameError
	switch {
	case errors.As(err, &unknown):
		return fmt.Errorf("%w; for a private CA, give its certificate with --api-ca", err)
	case errors.As(err, &name):
		return fmt.Errorf("%w; use a host name that the certificate covers", err)
	case errors.Is(err, http.ErrSchemeMismatch):
		return fmt.Errorf("%w; begin the address with http://", err)
	}
	return err
}

// speaksHTTPS reports whether a response is net/http's reply to plain HTTP on an HTTPS port.
func speaksHTTPS(res *http.Response, text []byte) bool {
	return res.StatusCode == http.StatusBadRequest && strings.HasPrefix(string(text), "Client sent an HTTP request to an HTTPS server")
}

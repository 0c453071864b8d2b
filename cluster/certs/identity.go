package certs

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
)

// scheme is the URI scheme of node identities.
const scheme = "conclave"

// Identity names a node.
type Identity struct {
	Cluster, Site, Node string
}

// String returns the URI in the node's certificate.
func (i Identity) String() string { return i.uri().String() }

func (i Identity) uri() *url.URL {
	return &url.URL{Scheme: scheme, Host: i.Cluster, Path: "/" + i.Site + "/" + i.Node}
}

// names matches valid cluster, site and node names, which become parts of host names, file names and metrics.
var names = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`)

// Validate returns an error if one of the names is invalid.
func (i Identity) Validate() error {
	for _, n := range []struct{ what, name string }{{"cluster", i.Cluster}, {"site", i.Site}, {"node", i.Node}} {
		if !names.MatchString(n.name) {
			return fmt.Errorf("%s %q: write 1 to 63 of a-z, 0-9 and -, with no - at the ends", n.what, n.name)
		}
	}
	return nil
}

// errNoIdentity means that a certificate names no node.
var errNoIdentity = errors.New("the certificate names no node: it needs one URI conclave://CLUSTER/SITE/NODE")

// identityOf reads the identity in a certificate.
func identityOf(cert *x509.Certificate) (Identity, error) {
	var found []Identity
	for _, u := range cert.URIs {
		if u.Scheme == scheme {
			found = append(found, fromURI(u))
		}
	}
	if len(found) != 1 {
		return Identity{}, errNoIdentity
	}
	return found[0], found[0].Validate()
}

func fromURI(u *url.URL) Identity {
	site, node, _ := strings.Cut(strings.TrimPrefix(u.Path, "/"), "/")
	return Identity{Cluster: u.Host, Site: site, Node: node}
}

// parseIdentity is the inverse of String.
func parseIdentity(text string) (Identity, error) {
	u, err := url.Parse(text)
	if err != nil {
		return Identity{}, err
	}
	id := fromURI(u)
	return id, id.Validate()
}

package server

import (
	"crypto/x509"
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"syscall"

	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/media/addresses"
)

// Places are the addresses and files that a node with a configuration would use. conclave doctor
// checks them before the node starts.
type Places struct {
	SIP               []netip.AddrPort // the first is for other nodes too
	Public            addresses.Public // towards callers from outside; nil: those of SIP
	RTPFirst, RTPLast uint16
	Store             string            // DSN
	HTTPS             *x509.Certificate // nil: plain HTTP
	Cluster           netip.AddrPort    // the first of clustering.Ports; zero: no cluster
	Join              []string          // HOST:PORT of other nodes, the first of their ports
	Service           []serviceaddress.Address
}

// Places parses a configuration as New does, with the same errors, but acquires nothing.
func (c Config) Places() (Places, error) {
	s, err := c.check()
	if err != nil {
		return Places{}, err
	}
	if c, err = c.named(); err != nil {
		return Places{}, err
	}
	p := Places{SIP: s.sip, Public: s.public, RTPFirst: s.rtpFirst, RTPLast: s.rtpLast, Store: s.dsn, Service: s.service}
	if s.web.HTTPS != nil {
		p.HTTPS = s.web.HTTPS.Leaf()
	}
	if c.ClusterDir != "" {
		p.Cluster, p.Join, err = c.clustering(s).Places(c.Node)
	}
	return p, err
}

// Running reports whether a node uses the data directory now.
func (c Config) Running() (bool, error) {
	lock, err := os.Open(filepath.Join(c.DataDir, lockFile))
	if errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	defer lock.Close()
	err = syscall.Flock(int(lock.Fd()), syscall.LOCK_SH|syscall.LOCK_NB)
	return errors.Is(err, syscall.EWOULDBLOCK), nil
}

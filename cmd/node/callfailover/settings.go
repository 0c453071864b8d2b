package callfailover

import (
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/cluster/serviceaddress"
)

const maxStopTimeout = time.Hour

// Settings are those of the node's configuration.
type Settings struct {
	Address     string // service addresses, separated by a comma; empty: none
	Interface   string // empty: that of the node's SIP address
	Hook        string // a program; empty: none
	StopTimeout time.Duration
}

// Defaults returns the settings of a node without service addresses.
func Defaults() Settings { return Settings{StopTimeout: 20 * time.Second} }

// Check returns the service addresses, or an error that names the flag and the fix. sip are the node's own addresses.
func (s Settings) Check(sip []netip.AddrPort, inCluster bool, role string) ([]serviceaddress.Address, error) {
	var own []netip.Addr
	for _, a := range sip {
		own = append(own, a.Addr())
	}
	list, err := serviceaddress.Parse(s.Address, own)
	switch {
	case s.StopTimeout < 0 || s.StopTimeout > maxStopTimeout:
		return nil, fmt.Errorf("--stop-timeout %v: write 0 to %v", s.StopTimeout, maxStopTimeout)
	case err != nil:
		return nil, fmt.Errorf("--service-address %q: %w", s.Address, err)
	case list == nil && (s.Interface != "" || s.Hook != ""):
		return nil, errors.New("--service-interface and --service-hook are for a node with --service-address: add that, or leave them out")
	case list != nil && !inCluster:
		return nil, errors.New("--service-address is for a node of a cluster, whose other nodes can take it over: leave it out")
	case list != nil && role == "processing":
		return nil, errors.New("--service-address is for a node that takes calls: leave it out, or change --role")
	}
	return list, nil
}

package callfailover

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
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

	Standby          string // a site; empty: none
	StandbyURLs      string // for browsers, separated by commas
	StandbyAddresses bool   // the service addresses follow the calls there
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
	return list, s.checkStandby(inCluster)
}

func (s Settings) checkStandby(inCluster bool) error {
	switch {
	case s.Standby != "" && !inCluster:
		return errors.New("--standby-site is for a node of a cluster: leave it out")
	case strings.ContainsAny(s.Standby, ", "):
		return fmt.Errorf("--standby-site %q: name one site", s.Standby)
	case s.Standby == "" && (s.StandbyURLs != "" || s.StandbyAddresses):
		return errors.New("--standby-url and --standby-addresses are for a node with --standby-site: add that, or leave them out")
	case slices.Contains(s.StandbySockets(), ""):
		return fmt.Errorf("--standby-url %q: write https://HOST or https://HOST:PORT without a path; separate several by commas", s.StandbyURLs)
	}
	return nil
}

// origin admits nothing that has a meaning in a Content-Security-Policy.
var origin = regexp.MustCompile(`^http(s?://[a-z0-9.-]+(?::[0-9]{1,5})?)/?$`)

// StandbySockets returns the URL of SIP over WebSocket for each of StandbyURLs, or "" for one that Check refuses.
func (s Settings) StandbySockets() (list []string) {
	for text := range strings.FieldsSeq(strings.ReplaceAll(strings.ToLower(s.StandbyURLs), ",", " ")) {
		socket := ""
		if m := origin.FindStringSubmatch(text); m != nil {
			socket = "ws" + m[1] + "/sip"
		}
		list = append(list, socket)
	}
	return list
}

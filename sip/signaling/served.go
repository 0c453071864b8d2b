package signaling

import (
	"errors"
	"fmt"
	"strings"
)

// ServedUser is a P-Served-User header (RFC 5502).
type ServedUser struct {
	Party
	// SessionCase is "orig" or "term". It is empty if the header has no sescase, as after a diversion (RFC 8498).
	SessionCase string
}

// ServedUser reads the P-Served-User header. Only a trusted network's counts.
func (in *Invite) ServedUser() (ServedUser, error) {
	values := in.tx.list("p-served-user")
	if len(values) != 1 {
		return ServedUser{}, errors.New("P-Served-User must have exactly one value") // RFC 8498 section 5
	}
	a, err := parseAddress(values[0])
	if err != nil {
		return ServedUser{}, fmt.Errorf("read P-Served-User: %w", err)
	}
	return ServedUser{Party: a.party(), SessionCase: strings.ToLower(a.param("sescase"))}, nil
}

// FurtherRoute returns the Route values after the first, which has led the INVITE to us (RFC 3261 section 16.4).
func (in *Invite) FurtherRoute() []string {
	routes := in.tx.list("route")
	return cloned(routes[min(1, len(routes)):])
}

// FromAddress returns the From header without its tag and other parameters.
func (in *Invite) FromAddress() string { return in.tx.from.nameAddr() }

// RouteHost returns the host that a request with this first Route value goes to. It must be a loose router.
func RouteHost(value string) (string, error) {
	a, err := parseAddress(value)
	if err != nil {
		return "", fmt.Errorf("read Route: %w", err)
	}
	h, err := hopOf(&a.uri)
	if err == nil && !isLoose(a.uri) {
		err = errors.New("the Route has no lr parameter")
	}
	return h.host, err
}

package store

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
)

// PushGatewayID is the name that the operator has given a gateway.
type PushGatewayID string

// PushGateway is a server of an app's publisher, which wakes that app on a signed request.
type PushGateway struct {
	ID       PushGatewayID
	Provider string // the pn-provider of RFC 8599
	App      string // the pn-param, or its beginning up to a dot; empty: any
	URL      string
	Secret   string
}

// MaxPushGateways keeps the search short that the REGISTER of an app needs.
const MaxPushGateways = 100

// PushGateways stores them. No two have the same provider and app.
type PushGateways interface {
	Put(ctx context.Context, g PushGateway) error
	List(ctx context.Context) ([]PushGateway, error)
	Delete(ctx context.Context, id PushGatewayID) error
}

// Serves reports whether the gateway is for an app.
func (g PushGateway) Serves(provider, param string) bool {
	rest, found := strings.CutPrefix(param, g.App)
	return g.Provider == provider && found && (g.App == "" || rest == "" || rest[0] == '.')
}

var pushName = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,63}$`)

// Validate returns ErrInvalid with the fix.
func (g PushGateway) Validate() error {
	const characters = "use up to 64 lower-case letters, digits, dots, hyphens and underscores"
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(g.Secret, "whsec_"))
	switch {
	case !pushName.MatchString(string(g.ID)):
		return invalid("name", g.ID, characters)
	case !pushName.MatchString(g.Provider):
		return invalid("provider", g.Provider, characters+", as in apns or fcm")
	case err != nil || len(key) < 24 || len(key) > 64:
		return fmt.Errorf("%w secret: write whsec_ and 24 to 64 bytes in base64", ErrInvalid)
	case !isConfidential(g.URL):
		return fmt.Errorf("%w URL: write https://HOST/PATH without a user; http:// is only for a private IP address", ErrInvalid)
	}
	return nil
}

func isConfidential(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || u.User != nil {
		return false
	}
	ip, _ := netip.ParseAddr(u.Hostname()) // a name is neither private nor local
	return u.Scheme == "https" || u.Scheme == "http" && (ip.IsPrivate() || ip.IsLoopback())
}

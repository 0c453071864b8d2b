package devmode

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Open reports whether local processes may omit the token. With a public portal or trusted proxies they may not, because a proxy
// that adds no header cannot be told from a local process.
func Open(portalURL string, proxied bool) bool {
	return !proxied && (portalURL == "" || isLoopback(portalURL)) || fault.Planted(fault.PublicAPIOpen)
}

func isLoopback(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	host, _ := netip.ParseAddr(u.Hostname()) // a name is no loopback address
	return host.IsLoopback() || strings.EqualFold(u.Hostname(), "localhost")
}

const tokenName, tokenFile = "conclave dev", "operator.token"

// operatorToken returns the secret of an operator's token. A file keeps it for later starts, because the store has only its hash.
func operatorToken(ctx context.Context, s store.Store, dataDir string, now time.Time) (string, error) {
	file := filepath.Join(dataDir, tokenFile)
	if kept, err := os.ReadFile(file); err == nil {
		if _, err := auth.VerifyToken(ctx, s, now, string(kept)); err == nil {
			return string(kept), nil
		}
	}
	if err := removeToken(ctx, s); err != nil {
		return "", fmt.Errorf("remove the token %q, whose secret is lost: %w", tokenName, err)
	}
	secret, err := api.MakeOperatorToken(ctx, s, tokenName, now)
	if err != nil {
		return "", fmt.Errorf("create the token %q: %w", tokenName, err)
	}
	if err := os.WriteFile(file, []byte(secret), 0o600); err != nil {
		return "", fmt.Errorf("save the token %q: %w", tokenName, err)
	}
	return secret, nil
}

func removeToken(ctx context.Context, s store.Store) error {
	tokens, err := s.ListTokens(ctx, store.Page{})
	for _, t := range tokens {
		if t.Name == tokenName && t.Role == store.TokenOperator {
			err = errors.Join(err, s.DeleteToken(ctx, t.ID))
		}
	}
	return err
}

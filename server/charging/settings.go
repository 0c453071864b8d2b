package charging

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/radius"
	"github.com/conclave-voice/conclave/server/flagvalue"
	"github.com/conclave-voice/conclave/store/journal/wal"
)

// Settings are the operator's. Package settings has their help texts.
type Settings struct {
	Heartbeat     time.Duration // how far off the end of a stay may be after a crash
	FundsWarnings string        // durations, separated by commas

	RadiusAuthentication, RadiusAccounting string // HOST:PORT,...
	RadiusSecretFile, RadiusIdentifier     string
	RadiusUnsigned                         bool          // responses need no Message-Authenticator
	RadiusUnanswered                       time.Duration // the longest stay without a server's response; 0: it is refused
}

// Defaults returns the default settings.
func Defaults() Settings {
	return Settings{Heartbeat: 5 * time.Second, FundsWarnings: "1m,10s", RadiusIdentifier: "conclave", RadiusUnanswered: 10 * time.Minute}
}

// Check validates the settings of a node.
func (c Settings) Check(node, dataDir string) error {
	if c.Heartbeat < 100*time.Millisecond {
		return fmt.Errorf("heartbeat %v: at least 100ms", c.Heartbeat)
	}
	if _, err := c.policy(); err != nil {
		return err
	}
	_, _, err := c.radius(node, dataDir)
	return err
}

func (c Settings) policy() (billing.Policy, error) {
	p := billing.DefaultPolicy()
	p.Warnings = nil
	for _, text := range flagvalue.List(c.FundsWarnings) {
		d, err := time.ParseDuration(text)
		if err != nil {
			return p, fmt.Errorf("--funds-warnings %q: write durations such as 1m,10s, the longest first", c.FundsWarnings)
		}
		p.Warnings = append(p.Warnings, d)
	}
	if len(p.Warnings) > 0 {
		p.Margin = max(p.Margin, p.Warnings[0]+30*time.Second)
		p.Share = max(p.Share, 2*p.Margin)
	}
	if err := p.Validate(); err != nil {
		return p, fmt.Errorf("--funds-warnings %q: %w", c.FundsWarnings, err)
	}
	return p, nil
}

// radius returns false if there are no RADIUS servers.
func (c Settings) radius(node, dataDir string) (r radius.Config, ok bool, err error) {
	if c.RadiusAuthentication == "" && c.RadiusAccounting == "" {
		return r, false, nil
	}
	text, err := os.ReadFile(c.RadiusSecretFile)
	if err != nil {
		return r, false, fmt.Errorf("--radius-secret-file %q: %w; name a file with the RADIUS shared secret", c.RadiusSecretFile, err)
	}
	r = radius.Config{Identifier: c.RadiusIdentifier, Gateway: node, Log: wal.Config{Dir: filepath.Join(dataDir, "radius")}}
	for _, half := range []struct {
		flag, value string
		to          *[]radius.Server
	}{{"--radius-authentication", c.RadiusAuthentication, &r.Authentication}, {"--radius-accounting", c.RadiusAccounting, &r.Accounting}} {
		for _, address := range flagvalue.List(half.value) {
			at, err := flagvalue.HostPort(half.flag, address)
			if err != nil {
				return r, false, err
			}
			*half.to = append(*half.to, radius.Server{Address: at, Secret: radius.Secret(strings.TrimSpace(string(text))),
				Unsigned: c.RadiusUnsigned})
		}
	}
	if c.RadiusUnanswered < 0 {
		return r, false, fmt.Errorf("--radius-unanswered %v: write 0 (refuse) or more", c.RadiusUnanswered)
	}
	if err := r.Validate(); err != nil {
		return r, false, fmt.Errorf("--radius-...: %w", err)
	}
	return r, true, nil
}

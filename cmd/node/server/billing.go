package server

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/radius"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/wal"
)

// radiusDir is where records wait for RADIUS servers, within the data directory.
const radiusDir = "radius"

// policy is how stays are kept within their money.
func (c Config) policy() (billing.Policy, error) {
	p := billing.DefaultPolicy()
	p.Warnings = nil
	for _, text := range list(c.FundsWarnings) {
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

// radius is whom the node asks and tells of stays beside its own billing; ok is false where
// there is nobody.
func (c Config) radius() (r radius.Config, ok bool, err error) {
	if c.RadiusAuthentication == "" && c.RadiusAccounting == "" {
		return r, false, nil
	}
	text, err := os.ReadFile(c.RadiusSecretFile)
	if err != nil {
		return r, false, fmt.Errorf("--radius-secret-file %q: %w; name a file with the RADIUS shared secret", c.RadiusSecretFile, err)
	}
	r = radius.Config{Identifier: c.RadiusIdentifier, Gateway: c.Node, Log: wal.Config{Dir: filepath.Join(c.DataDir, radiusDir)}}
	for _, half := range []struct {
		flag, value string
		to          *[]radius.Server
	}{{"--radius-authentication", c.RadiusAuthentication, &r.Authentication}, {"--radius-accounting", c.RadiusAccounting, &r.Accounting}} {
		for _, address := range list(half.value) {
			at, err := hostPort(half.flag, address)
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

// list splits what is separated by commas.
func list(text string) (parts []string) {
	for _, part := range strings.Split(text, ",") {
		if part = strings.TrimSpace(part); part != "" {
			parts = append(parts, part)
		}
	}
	return parts
}

// makeBilling makes the node's billing, with an external one if there is to be.
func (n *Node) makeBilling(s settings) (err error) {
	n.makeLeases()
	options := []billing.Option{billing.WithJournal(n.journal, n.credit), billing.WithLeases(n.leases),
		billing.WithCountry(s.country.Code()), billing.WithWitness(n.events.Charged), billing.WithStandby(n.mirror.Standby())}
	if n.config.ClusterDir != "" {
		options = append(options, billing.WithSite(func(ctx context.Context, account store.AccountID) billing.CallUsage {
			return n.cluster.CallUsage().Usage(ctx, account)
		}))
	}
	if s.external {
		if n.radius, err = radius.Open(s.radius, n.clock, n.logger.Named("radius")); err != nil {
			return err
		}
		options = append(options, billing.WithExternal(billing.External{System: n.radius, Tell: len(s.radius.Accounting) > 0,
			Decide: len(s.radius.Authentication) > 0, Unanswered: n.config.RadiusUnanswered}))
	}
	n.billing = billing.NewService(n.books(), s.policy, n.clock, n.logger.Named("billing"), options...)
	n.recovery = billing.NewRecovery(n.billing.Accounted(n.retainedStore()), n.journal.Drained, n.goingOn, n.run,
		n.clock, n.logger.Named("billing"))
	return nil
}

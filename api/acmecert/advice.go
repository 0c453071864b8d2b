package acmecert

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mholt/acmez/v3/acme"
)

// The time between two requests for renewal information (RFC 9773 section 4.3). The CA chooses it within these limits.
const shortestAdviceInterval, defaultAdviceInterval, longestAdviceInterval = time.Minute, 6 * time.Hour, 24 * time.Hour

// advice is what the CA says about the renewal of the current certificate (RFC 9773). That is how it announces a revocation. Each node
// asks for itself, so it does not matter if some cannot reach the CA.
type advice struct {
	info acme.RenewalInfo // zero until the CA has answered
	next pause
}

// due reports whether the time has come that acmez has picked at random in the CA's window.
func (a advice) due(now time.Time) bool {
	return a.info.HasWindow() && !now.Before(a.info.SelectedTime)
}

func (a advice) overdue(now time.Time) bool {
	return a.info.HasWindow() && now.After(a.info.SuggestedWindow.End)
}

// askAdvice gets the renewal information, if it is time.
func (m *Manager) askAdvice(ctx context.Context) error {
	now := m.config.Clock.Now()
	if !m.current.valid(now) || m.advice.next.holds(now) {
		return nil
	}
	var info acme.RenewalInfo
	wait, err := m.config.exchange(ctx, requestTimeout, func(ctx context.Context, client *acme.Client) (err error) {
		info, err = client.GetRenewalInfo(ctx, m.current.pair.Leaf)
		return err
	})
	if err != nil && !errors.Is(err, acme.ErrUnsupported) {
		m.advice.next = m.advice.next.after(now, defaultAdviceInterval, min(wait, longestAdviceInterval))
		return fmt.Errorf("ask %s when to renew: %w", m.config.Directory, err)
	}
	interval := defaultAdviceInterval
	if info.RetryAfter != nil { // acmez computes it by the machine's clock
		interval = min(max(time.Until(*info.RetryAfter), shortestAdviceInterval), longestAdviceInterval)
	}
	m.advice.next = pause{Until: now.Add(interval)}
	if info.HasWindow() && !info.SameWindow(m.advice.info) {
		m.advice.info = info
		m.config.Logger.Info("the CA suggests when to renew the certificate", "domain", m.config.Name,
			"from", info.SuggestedWindow.Start, "until", info.SuggestedWindow.End, "explanation", info.ExplanationURL)
	}
	return nil
}

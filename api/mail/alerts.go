package mail

import (
	"fmt"
	"maps"
	"time"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxAlerted is the number of addresses that a customer's notices may go to in a day. A front desk has at most ten.
	maxAlerted = 30
	// The rate of notices to one address. It is more than the front desk is told of one user who dials without end.
	alertBurst, alertInterval = 1000, 20 * time.Second
)

// alertLimits keeps a customer from using emergency notices for spam. The customer chooses their recipients and part of their text, and
// a call that reaches no carrier causes them too. A daily quota would let any user silence the front desk.
type alertLimits struct {
	alerted map[store.CustomerID]map[string]time.Time // when each address got its latest notice
	rates   *quota.RateLimiter[recipient]
}

type recipient struct {
	customer store.CustomerID
	address  string
}

func newAlertLimits() alertLimits {
	return alertLimits{
		alerted: map[store.CustomerID]map[string]time.Time{}, rates: quota.NewRateLimiter[recipient](alertInterval, alertBurst),
	}
}

// take counts a notice to an address, or returns ErrQuota.
func (l alertLimits) take(customer store.CustomerID, address string, now time.Time) error {
	alerted := l.alerted[customer]
	if alerted == nil {
		alerted = map[string]time.Time{}
		l.alerted[customer] = alerted
	}
	maps.DeleteFunc(alerted, func(_ string, at time.Time) bool { return now.Sub(at) >= day })
	if _, known := alerted[address]; !known && len(alerted) >= maxAlerted {
		return fmt.Errorf("%w: its emergency notices have gone to %d other addresses within a day", ErrQuota, maxAlerted)
	}
	if !l.rates.Allow(recipient{customer, address}, now) {
		return fmt.Errorf("%w: this address has had %d emergency notices in quick succession", ErrQuota, alertBurst)
	}
	alerted[address] = now
	return nil
}

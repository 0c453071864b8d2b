package store

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

// Days is a retention period. Zero means the default.
type Days int

const (
	Forever Days = -1
	MaxDays Days = 36500
	// NoProtection is only for Periods.Protection.
	NoProtection Days = -2
)

// Cutoff returns the time before which data has expired, or zero if it is kept for ever.
func (d Days) Cutoff(now time.Time) time.Time {
	if d <= 0 {
		return time.Time{}
	}
	return now.UTC().AddDate(0, 0, -int(d))
}

// Periods are the retention periods of a customer, or without one the operator's defaults.
type Periods struct {
	CustomerID                                 CustomerID
	Traces, Histories, UsageRecords, VoiceMail Days
	// Unauthorized and MaxUnauthorized bound the inbound calls that have neither a customer nor a SIP user. Only the operator has them.
	Unauthorized    Days
	MaxUnauthorized int
	// Protection is how long usage records and traces are out of the reach of customers' erasures. Only the operator has it.
	Protection Days
}

// builtInPeriods apply where the operator has set nothing.
var builtInPeriods = Periods{Traces: Forever, Histories: Forever, UsageRecords: Forever, VoiceMail: Forever,
	Unauthorized: 30, MaxUnauthorized: 100_000, Protection: 90}

// mostUnauthorized bounds MaxUnauthorized, because each pass counts that many.
const mostUnauthorized = 1_000_000

func (p Periods) or(d Periods) Periods {
	return Periods{p.CustomerID, cmp.Or(p.Traces, d.Traces), cmp.Or(p.Histories, d.Histories), cmp.Or(p.UsageRecords, d.UsageRecords),
		cmp.Or(p.VoiceMail, d.VoiceMail), cmp.Or(p.Unauthorized, d.Unauthorized), cmp.Or(p.MaxUnauthorized, d.MaxUnauthorized),
		cmp.Or(p.Protection, d.Protection)}
}

// Effective fills in the periods that are not set.
func (p Periods) Effective(operator Periods) Periods { return p.or(operator).or(builtInPeriods) }

func (p Periods) Validate() error {
	for _, d := range []Days{p.Traces, p.Histories, p.UsageRecords, p.VoiceMail} {
		if d < Forever || d > MaxDays {
			return fmt.Errorf("%w retention period %d: write 1 to %d days", ErrInvalid, d, MaxDays)
		}
	}
	switch {
	case p.CustomerID != "" && (p.Unauthorized != 0 || p.MaxUnauthorized != 0):
		return fmt.Errorf("%w retention: unauthorized requests belong to no customer; set their bound in the defaults", ErrInvalid)
	case p.CustomerID != "" && p.Protection != 0:
		return fmt.Errorf("%w retention: all customers have the same protection period; set it in the defaults, or add a hold", ErrInvalid)
	case p.Protection != NoProtection && (p.Protection < 0 || p.Protection > MaxDays):
		return fmt.Errorf("%w protection period: write at most %d days", ErrInvalid, MaxDays)
	case p.Unauthorized < 0 || p.Unauthorized > MaxDays:
		return fmt.Errorf("%w retention period of unauthorized requests: write 1 to %d days", ErrInvalid, MaxDays)
	case p.MaxUnauthorized < 0 || p.MaxUnauthorized > mostUnauthorized:
		return fmt.Errorf("%w number of unauthorized requests: write 1 to %d", ErrInvalid, mostUnauthorized)
	}
	return nil
}

// Expirable is a kind of data that expires.
type Expirable string

const (
	ExpireUnauthorized Expirable = "unauthorized_requests"
	ExpireTraces       Expirable = "traces"
	ExpireHistories    Expirable = "histories"
	ExpireStays        Expirable = "stays" // outside any conference; the others expire with its history
	ExpireUsageRecords Expirable = "usage_records"
	ExpireDeliveries   Expirable = "webhook_deliveries"
	ExpireVoiceMail    Expirable = "voice_mail_messages"
	ExpireAuditEntries Expirable = "audit_entries" // by a setting of the nodes
)

func (p Periods) of(kind Expirable) Days {
	switch kind {
	case ExpireUnauthorized:
		return p.Unauthorized
	case ExpireTraces:
		return p.Traces
	case ExpireHistories, ExpireStays:
		return p.Histories
	case ExpireUsageRecords:
		return p.UsageRecords
	case ExpireDeliveries: // events repeat the numbers of all three
		return shorter(p.Traces, shorter(p.Histories, p.UsageRecords))
	case ExpireVoiceMail:
		return p.VoiceMail
	}
	return Forever
}

// Protects returns the protection period for a kind of data, by effective periods. A shorter retention wins.
func (p Periods) Protects(kind Expirable) Days {
	if p.Protection == NoProtection {
		return NoProtection
	}
	return shorter(p.Protection, p.of(kind))
}

func shorter(a, b Days) Days {
	if a == Forever || b == Forever {
		return max(a, b)
	}
	return min(a, b)
}

// PruningLease says which node prunes.
type PruningLease struct {
	Holder string // empty: none yet
	// Term grows with each renewal, and with each change of a period or a hold.
	Term int64
	// Since is the start of the first node that has bounded unauthorized requests. Older ones stay until the operator sets a period.
	Since time.Time
}

// Expiry says what has expired.
type Expiry struct {
	Now     time.Time
	Periods map[CustomerID]Periods // as they are set
	Holds   []Hold                 // keep data although it has expired
	Lease   PruningLease
}

// Of returns a customer's effective periods.
func (e Expiry) Of(c CustomerID) Periods { return e.Periods[c].Effective(e.Periods[""]) }

// Cutoff is Days.Cutoff for a customer's data.
func (e Expiry) Cutoff(kind Expirable, c CustomerID) time.Time { return e.Of(c).of(kind).Cutoff(e.Now) }

// Limits reports whether anybody's data of a kind expires.
func (e Expiry) Limits(kind Expirable) bool {
	for c := range e.Periods {
		if e.Of(c).of(kind) != Forever {
			return true
		}
	}
	return e.Of("").of(kind) != Forever
}

// Sweep is one pass over a kind of data. Each call prunes the next bounded batch, and may be repeated after an error.
type Sweep func(context.Context, Expiry) (pruned int, done bool, err error)

// Retention stores retention periods, and prunes by them.
type Retention interface {
	// Periods returns those that are set for a customer, or for "" the operator's.
	Periods(ctx context.Context, c CustomerID) (Periods, error)
	// ListPeriods lists the customers that have a period of their own.
	ListPeriods(ctx context.Context, p Page) ([]Periods, error)
	// EditPeriods also works for a removed customer. edit may be called more than once.
	EditPeriods(ctx context.Context, c CustomerID, edit func(*Periods)) (Periods, error)
	Holds

	Lease(ctx context.Context) (PruningLease, error)
	// Claim takes or renews the lease for a node that has started at a time. ErrVersion: the lease is no longer as seen.
	Claim(ctx context.Context, seen PruningLease, node string, started time.Time) (PruningLease, error)
	// Expiry reads all periods and holds. Its time is not after the database server's, so that one wrong clock deletes nothing early.
	Expiry(ctx context.Context, l PruningLease, now time.Time) (Expiry, error)
	// Sweep begins a pass over any kind but voice mail and audit entries. Under an outdated lease it prunes nothing: ErrVersion.
	Sweep(kind Expirable) Sweep
	// ForgetTrail deletes some audit entries from before t, and returns how many. It leaves those of customers on hold.
	ForgetTrail(ctx context.Context, t time.Time) (int, error)
}

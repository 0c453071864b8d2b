package store

import (
	"context"

	"github.com/conclave-voice/conclave/store/money"
)

// Leases lets nodes hold part of an account's funds and limits, to begin stays without a query. Leased amounts count as used for
// BeginStay, BeginCall, ExtendReservation and other leases.
//
// The store does not know which stays came from a lease. Its holder reports them by RecordStay, and gives their part
// of the lease up after that. In between they count twice, which can refuse a stay and never admits one.
type Leases interface {
	// RenewLeases replaces leases, in one round trip. Each becomes Keep, and grows by up to More while it stays within
	// a quarter of what the account has left beside it. A request changes nothing if its Revision is not above the
	// lease's, or if a later run of its node has begun. It returns the leases as they are then. No two requests may
	// be about the same lease.
	RenewLeases(ctx context.Context, requests []LeaseRequest) ([]Lease, error)
	// LeaseHolders returns the holders of the accounts' leases.
	LeaseHolders(ctx context.Context, accounts []AccountID) (map[AccountID][]LeaseHolder, error)
	// DropLeasesOfDeadRuns ends the leases of a node's runs other than incarnation.
	DropLeasesOfDeadRuns(ctx context.Context, node string, incarnation int64) error
}

// Allowance is an amount of each thing that is limited for an account in the whole cluster.
type Allowance struct {
	Money money.Amount `json:"Money"` // of its funds
	Seats int64        `json:"Seats"` // of Account.MaxParticipants
	Calls int64        `json:"Calls"` // of CallLimits.AtOnce
	Spend money.Amount `json:"Spend"` // of CallLimits.ADay
}

// Plus is the sum of both.
func (a Allowance) Plus(b Allowance) Allowance {
	return Allowance{a.Money + b.Money, a.Seats + b.Seats, a.Calls + b.Calls, a.Spend + b.Spend}
}

// Beyond is by how much a exceeds b; zero where it does not.
func (a Allowance) Beyond(b Allowance) Allowance {
	return Allowance{max(a.Money-b.Money, 0), max(a.Seats-b.Seats, 0), max(a.Calls-b.Calls, 0), max(a.Spend-b.Spend, 0)}
}

// Times is n times as much.
func (a Allowance) Times(n int64) Allowance {
	return Allowance{a.Money * money.Amount(n), a.Seats * n, a.Calls * n, a.Spend * money.Amount(n)}
}

// Max has the larger of each part.
func (a Allowance) Max(b Allowance) Allowance { return a.Plus(b.Beyond(a)) }

// Min has the smaller of each part.
func (a Allowance) Min(b Allowance) Allowance { return a.Beyond(a.Beyond(b)) }

// Covers reports whether a has at least as much of everything as b.
func (a Allowance) Covers(b Allowance) bool { return b.Beyond(a).IsZero() }

// IsZero reports whether all parts are zero.
func (a Allowance) IsZero() bool { return a == Allowance{} }

// LeaseHolder is one run of a node.
type LeaseHolder struct {
	Place
	Incarnation int64 `json:"Incarnation"`
}

// LeaseRequest is the desired state of a holder's lease of an account.
type LeaseRequest struct {
	Account  AccountID   `json:"Account"`
	Holder   LeaseHolder `json:"Holder"`
	Revision int64       `json:"Revision"` // grows with each request of the holder
	Keep     Allowance   `json:"Keep"`     // no more than the lease has: it is not checked against the account
	More     Allowance   `json:"More"`
}

// Lease is a holder's share of an account.
type Lease struct {
	Account  AccountID
	Revision int64
	Held     Allowance
	// Limit is the quarter up to which it could grow, of the parts that were asked for. The holder is to give up what
	// it has beyond that.
	Limit Allowance
}

// Shortage is a refusal for want of funds, or by a limit of the account.
type Shortage struct {
	Reason error // ErrInsufficientFunds, ErrCallsADay, ErrCallsAtOnce or ErrAccountFull
	// Available is the largest reservation that Reason would have allowed, for the first two.
	Available money.Amount
	Holders   []LeaseHolder // of leases, which may have what is lacking
}

func (s *Shortage) Error() string { return s.Reason.Error() }

func (s *Shortage) Unwrap() error { return s.Reason }

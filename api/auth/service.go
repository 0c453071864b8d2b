package auth

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// Store is the part of the store that a Service uses.
type Store interface {
	store.NameLister
	store.People
	TokenFinder
	ListCustomers(ctx context.Context, s store.Scope, p store.Page) ([]store.Customer, error)
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
	AccountByName(ctx context.Context, s store.Scope, name string) (store.Account, error)
	ListAccounts(ctx context.Context, s store.Scope, p store.Page) ([]store.Account, error)
}

// Config holds the dependencies of a Service.
type Config struct {
	Store Store
	// Query runs a store query, and fails at once if the database is known to be unavailable. Session renewal uses it, so that
	// signed-in users can work during an outage.
	Query func(ctx context.Context, query func(context.Context) error) error
	// OnSignIn is told which person a request tries to sign in as, so that a failed attempt appears in that person's audit trail.
	OnSignIn func(context.Context, store.Person)
	// Open authenticates requests from this machine that have no token as the operator.
	Open bool
	// Guard counts wrong passwords and locks out their source.
	Guard *screening.Guard
	Mail  *mail.Mailer
	// PortalURL is the portal's public address without a trailing slash; empty if it is not configured.
	PortalURL string
	// Provider is the OpenID Connect provider; nil if there is none.
	Provider *Provider
	SIPUsers SIPUsers
	Cluster  interface {
		Supports(membership.Feature) error
	}
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Service authenticates requests and changes credentials. It is safe for concurrent use. Its methods need a context
// from NewContext.
type Service struct {
	cfg       Config
	passwords *passwordVerifier
}

// New returns a Service.
func New(c Config) *Service { return &Service{cfg: c, passwords: newPasswordVerifier()} }

func (s *Service) now() time.Time { return s.cfg.Clock.Now().UTC() }

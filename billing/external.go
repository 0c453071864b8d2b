package billing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/billing/radius"
	"github.com/conclave-voice/conclave/store"
)

// Elsewhere is an external billing system: a radius.Client. Start, Update and Stop return once the accounting record is on this
// node's disk.
type Elsewhere interface {
	Authorize(ctx context.Context, r radius.Request) (radius.Grant, error)
	Start(s radius.Session) error
	Update(s radius.Session) error
	Stop(s radius.Session) error
}

// External configures an external billing system. It can receive accounting in addition to the local billing, and can take over
// authorization from it.
type External struct {
	System Elsewhere
	// Accounting enables accounting: start, interim and stop records for each stay in a conference, and with Decide for each call too.
	Accounting bool
	// Decide enables external authorization of each stay and its duration. Stays then cost nothing locally, but still have xDRs.
	Decide bool
	// Unanswered is how long a stay may last if its authorization times out; 0 refuses the stay.
	Unanswered time.Duration
}

// WithExternal connects an external billing system.
func WithExternal(e External) Option { return func(s *Service) { s.external = e } }

// updateEvery is the interval of interim updates, unless the external system sets one.
const updateEvery = 5 * time.Minute

// granted is the external system's authorization of one session. The zero value means that it was not asked.
type granted struct {
	Most    time.Duration `json:"Most"`    // the longest duration; 0: no limit
	Class   [][]byte      `json:"Class"`   // is echoed in every record
	Updates time.Duration `json:"Updates"` // the interval of interim updates
}

func (g granted) given() bool { return g.Updates != 0 }

// ask sends the Access-Request for a stay. For an outgoing call p.Caller is the called party, and an empty p.ID makes the request a
// check that opens no session.
func (s *Service) ask(ctx context.Context, p store.Participant, account store.Account) (g granted, err error) {
	r := radius.Request{User: string(account.ID), Caller: p.Caller, Called: p.Called,
		Call: p.CallID, Stay: p.ID, Conference: p.ConferenceID, Room: p.RoomID, Service: p.Rate.Service}
	refusal := ErrNotAllowed
	if p.Rate.Service == store.ServiceOutgoing {
		r.Caller, r.Called, r.Outgoing, refusal = p.Called, p.Caller, true, ErrNotCallable
	}
	answer, err := s.external.System.Authorize(ctx, r)
	switch {
	case errors.Is(err, radius.ErrNoAnswer) && s.external.Unanswered > 0 && ctx.Err() == nil:
		s.logger.Warn("external authorization timeout; stay allowed anyway",
			"participant", p.ID, "account", account.ID, "for", s.external.Unanswered, "error", err)
		return granted{Most: s.external.Unanswered, Updates: updateEvery}, nil
	case errors.Is(err, radius.ErrNoAnswer): // customers see the error, so only the log names the servers
		s.logger.Warn("external authorization timeout; stay refused", "participant", p.ID, "account", account.ID, "error", err)
		return g, radius.ErrNoAnswer
	case errors.Is(err, radius.ErrRefused) && !errors.Is(err, store.ErrInsufficientFunds):
		return g, fmt.Errorf("%w: %w", refusal, err)
	case err != nil:
		return g, fmt.Errorf("authorize a stay externally: %w", err)
	}
	g = granted{Class: answer.Class, Updates: cmp.Or(answer.Interim, updateEvery)}
	if answer.MaxDuration != radius.Unlimited {
		g.Most = answer.MaxDuration
	}
	return g, nil
}

// applyGrants limits the meter to the granted time. A call's time runs from its answer, also after it has entered a conference.
func (s *Stay) applyGrants() {
	most := s.granted.Most
	if call := s.callGrant.Most; call > 0 {
		if p := s.Participant; !p.Leg.IsZero() {
			call = max(call-p.Gaps.Served(p.Leg.Since, lasted(p.Leg.Since, p.JoinedAt)), time.Nanosecond) // 0 would mean no limit
		}
		most = min(call, cmp.Or(most, call))
	}
	s.meter.Limited(most)
}

// free is the price of what is charged elsewhere.
func free() store.Price { return store.Price{First: time.Second, Next: time.Second} }

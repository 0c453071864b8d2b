package billing

import (
	"cmp"
	"context"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/billing/rating"
	"github.com/conclave-voice/conclave/store"
)

// recordOf returns the usage record for a verdict.
func recordOf(p store.Participant, roomName string, v ending.Verdict, logger hclog.Logger) (x store.XDR) {
	if v.Charge == ending.NeverBegun || v.Charge == ending.VoiceCallOnly {
		p.JoinedAt = v.End
	}
	switch {
	case v.Charge == ending.Rated:
		x = record(p, roomName, v.End, v.Cause, logger)
	case v.Charge == ending.StayOnly:
		x = record(p, roomName, v.End, v.Cause, logger)
		x.Leg = zeroRecord(p, roomName, v.End, v.Cause).Leg
	case v.Charge == ending.VoiceCallOnly && !p.Leg.IsZero():
		if p.JoinedAt.Before(p.Leg.Since) {
			p.JoinedAt = p.Leg.Since
		}
		x = blank(p, roomName, p.JoinedAt, v.Cause)
		x.Leg = legRecord(p, x, logger)
	case v.Provisional:
		x = zeroRecord(p, roomName, v.End, v.Cause)
	default:
		x = blank(p, roomName, v.End, v.Cause)
	}
	x.Provisional = v.Provisional
	return x
}

// record rates a stay that ended.
func record(p store.Participant, roomName string, at time.Time, cause store.ReleaseCause, logger hclog.Logger) store.XDR {
	x := blank(p, roomName, at, cause)
	x.Duration = p.Gaps.Served(p.JoinedAt, x.EndedAt.Sub(x.StartedAt)).Truncate(time.Second)
	p.Waited = waited(p)
	x.Waited = p.Waited
	if p.Waited == store.StillWaits || p.Waited > x.Duration {
		x.Waited = x.Duration
	}
	var err error
	if x.Waited == p.Waited { // else it has only waited
		x.Billed, x.Amount, err = rating.Charge(p.Rate.Price, p.JoinedAt.Add(p.Waited), x.Duration-p.Waited)
	}
	if err != nil {
		// The rate was checked when the stay began; a record without an amount
		// is still a record, and an adjustment can put it right.
		logger.Error("rating failed; stay recorded without a charge", "participant", p.ID, "duration", x.Duration, "error", err)
	}
	if p.Rate.Service == store.ServiceOutgoing {
		carried(&x, p.Carriage, p.JoinedAt)
	}
	if !p.Leg.IsZero() {
		x.Leg = legRecord(p, x, logger)
	}
	return x
}

// legRecord rates the voice call that ended with the stay x.
func legRecord(p store.Participant, x store.XDR, logger hclog.Logger) *store.XDR {
	leg := x
	leg.ID, leg.Service, leg.Rate, leg.Waited = p.Leg.ID, p.Leg.Rate.Service, *p.Leg.Rate, 0
	leg.StartedAt = x.StartedAt.Add(-lasted(p.Leg.Since, p.JoinedAt))
	leg.Duration = p.Gaps.Served(leg.StartedAt, x.EndedAt.Sub(leg.StartedAt)).Truncate(time.Second)
	var err error
	if leg.Billed, leg.Amount, err = rating.Charge(leg.Rate.Price, p.Leg.Since, leg.Duration); err != nil {
		logger.Error("rating failed; voice call recorded without a charge", "participant", p.ID, "duration", leg.Duration, "error", err)
	}
	if leg.Service == store.ServiceOutgoing {
		leg.Caller, leg.Called = x.Called, x.Caller
		carried(&leg, p.Carriage, p.Leg.Since)
	}
	return &leg
}

// zeroRecord returns the provisional record of a stay of unknown duration. It and its voice call cost nothing until the caller's node
// corrects both.
func zeroRecord(p store.Participant, roomName string, at time.Time, cause store.ReleaseCause) store.XDR {
	x := blank(p, roomName, at, cause)
	x.Provisional = true
	if !p.Leg.IsZero() {
		leg := x
		leg.ID, leg.Service, leg.Rate = p.Leg.ID, p.Leg.Rate.Service, *p.Leg.Rate
		if leg.Service == store.ServiceOutgoing {
			leg.Caller, leg.Called = x.Called, x.Caller
		}
		x.Leg = &leg
	}
	return x
}

// blank is the record of a stay that costs nothing.
func blank(p store.Participant, roomName string, at time.Time, cause store.ReleaseCause) store.XDR {
	start := micros(p.JoinedAt)
	service := cmp.Or(p.Rate.Service, store.ServiceConferencing)
	if service == store.ServiceOutgoing {
		p.Caller, p.Called = p.Called, p.Caller // the participant is the callee
	}
	return store.XDR{
		ID: p.ID, ConferenceID: p.ConferenceID, RoomID: p.RoomID, RoomName: roomName, CustomerID: p.CustomerID,
		AccountID: p.AccountID, CallID: p.CallID, Service: service, Caller: p.Caller, Called: p.Called, Concealed: p.Concealed,
		Ingress: p.Ingress, IngressTerm: p.IngressTerm, Focus: p.Focus, Epoch: p.Epoch, StartedAt: start, EndedAt: start.Add(lasted(p.JoinedAt, at)),
		Rate: p.Rate, Currency: p.Currency, Cause: cause, User: p.User,
	}
}

// lasted is the time between two instants, never negative. Where both were read in
// this process it goes by the monotonic clock: setting the node's clock changes no
// charge.
func lasted(from, to time.Time) time.Duration { return max(to.Sub(from), 0).Truncate(time.Microsecond) }

// micros is t as the store keeps it, so that a record adds up when it is read back.
func micros(t time.Time) time.Time { return t.UTC().Truncate(time.Microsecond) }

// NameUser gives a running stay its user. The store learns of it at once, in case another node must make the record.
func (s *Stay) NameUser(ctx context.Context, user store.RecordUser) {
	s.Participant.User = user
	if err := s.service.store.TakeStay(ctx, reserving(s.Participant, s.Reserved()), s.Reserved()); err != nil {
		s.service.logger.Warn("failed to record the user of a stay", "participant", s.Participant.ID, "error", err)
	}
}

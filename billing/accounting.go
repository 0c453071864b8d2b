package billing

import (
	"cmp"
	"context"
	"time"

	"github.com/conclave-voice/conclave/billing/radius"
	"github.com/conclave-voice/conclave/store"
)

// accountingRecord is Elsewhere.Start, Update or Stop.
type accountingRecord func(Elsewhere, radius.Session) error

// sessions returns the external system's sessions for a usage record: that of the call, and that of the time in a conference. Either
// may be nil. Calls have sessions only if the system authorizes them. An extra service is reported like time in a conference.
func (s *Service) sessions(x store.XDR) (call, conference *store.XDR) {
	leg := x.Leg
	x.Leg = nil
	switch {
	case hasOwnSession(x.Rate):
		return nil, &x
	case x.Service.Extra():
		return nil, nil
	case x.Service != store.ServiceConferencing && s.external.Decide:
		return &x, nil
	case x.Service != store.ServiceConferencing:
		return nil, nil
	case leg == nil || !s.external.Decide:
		return nil, &x
	}
	// The call's session began under the stay's id, before anybody knew that it would enter a conference.
	call = new(*leg)
	call.ID, x.ID = x.ID, leg.ID
	call.Inbound, call.Outbound = x.Inbound, x.Outbound
	return call, &x
}

// queueAccounting queues an accounting record, if there is a session. A failure is only logged: the usage record does not depend on it.
func (s *Service) queueAccounting(kind accountingRecord, session *store.XDR, g granted) {
	if !s.external.Accounting || session == nil {
		return
	}
	x := *session
	if x.Cause == store.CauseReferred && x.Duration == 0 { // nobody here learns its duration
		x.Duration, x.EndedAt = x.Billed, x.StartedAt.Add(x.Billed)
	}
	outgoing := x.Service == store.ServiceOutgoing
	if err := kind(s.external.System, radius.Session{User: string(x.AccountID), Stay: x, Class: g.Class, Outgoing: outgoing}); err != nil {
		s.logger.Error("external accounting of a stay failed", "participant", x.ID, "account", x.AccountID, "error", err)
	}
}

// Accounted wraps runs so that the stays that it settles are also reported to the external system. It is for Recovery and Losses,
// which end orphaned stays.
func (s *Service) Accounted(runs RunStore) RunStore { return accounted{runs, s} }

type accounted struct {
	RunStore
	service *Service
}

// SettleStay sends the accounting stop records first. If the node crashes before it settles, they are sent again.
func (a accounted) SettleStay(ctx context.Context, x store.XDR) (bool, error) {
	call, conference := a.service.sessions(x)
	a.service.queueAccounting(Elsewhere.Stop, conference, granted{})
	a.service.queueAccounting(Elsewhere.Stop, call, granted{})
	return a.RunStore.SettleStay(ctx, x)
}

// report sends a record for each of the stay's sessions.
func (s *Stay) report(kind accountingRecord, x store.XDR) {
	call, conference := s.service.sessions(x)
	s.service.queueAccounting(kind, conference, s.granted)
	if s.callGrant.given() {
		s.service.queueAccounting(kind, call, s.callGrant)
	}
}

// reportCallStart opens the call's session, once. An unanswered call has only a Stop record.
func (s *Stay) reportCallStart() {
	if !s.callGrant.given() || s.callStarted {
		return
	}
	s.callStarted = true
	s.report(Elsewhere.Start, s.soFar(s.meter.start, ""))
	s.scheduleUpdates()
}

// reportConference opens or closes the session for the time in a conference, and leaves the call's as it is.
func (s *Stay) reportConference(kind accountingRecord, cause store.ReleaseCause) {
	if s.service.external.Accounting {
		_, conference := s.service.sessions(s.soFar(s.meter.start, cause))
		s.service.queueAccounting(kind, conference, s.granted)
		s.scheduleUpdates()
	}
}

// soFar returns the usage record that the stay would have if it ended at the given time.
func (s *Stay) soFar(at time.Time, cause store.ReleaseCause) store.XDR {
	return record(s.Participant, s.RoomName, s.recorded(at), cause, s.service.logger)
}

// scheduleUpdates starts the interim updates, unless they run already or the stay has no session.
func (s *Stay) scheduleUpdates() {
	conferencing := cmp.Or(s.Participant.Rate.Service, store.ServiceConferencing) == store.ServiceConferencing
	if s.service.external.Accounting && s.updated.IsZero() && (s.callGrant.given() || conferencing || hasOwnSession(s.Participant.Rate)) {
		s.updated = s.service.clock.Now()
	}
}

// nextUpdate returns when the interim update is due. Two sessions share the shorter interval.
func (s *Stay) nextUpdate() time.Time {
	conference, call := s.granted.Updates, s.callGrant.Updates
	return s.updated.Add(cmp.Or(min(conference, call), conference, call, updateEvery))
}

// update sends the interim update if it is due.
func (s *Stay) update(now time.Time) {
	if s.updated.IsZero() || now.Before(s.nextUpdate()) {
		return
	}
	s.updated = now
	s.report(Elsewhere.Update, s.soFar(cmp.Or(s.meter.unserved, now), ""))
}

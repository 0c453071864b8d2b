package billing

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// StayState is the checkpoint of an active stay, from which another node resumes it after a failover.
type StayState struct {
	Participant store.Participant `json:"Participant"`
	Account     StayAccount       `json:"Account"`
	RoomName    string            `json:"RoomName"`
	Reserved    money.Amount      `json:"Reserved"` // a lower bound: later reservations are in the database
	// Lasted is the duration of the stay so far. It is measured, because the clocks of two nodes differ and may be changed.
	Lasted    time.Duration `json:"Lasted"`
	Granted   granted       `json:"granted,omitzero"`   // by an external billing system, for the time in a conference
	CallGrant granted       `json:"CallGrant,omitzero"` // by the same, for the call
	Half      bool          `json:"Half,omitzero"`      // one of two legs that end together
	Unpaid    bool          `json:"Unpaid,omitzero"`    // see Service.Unpaid
}

// State returns the stay's current checkpoint.
func (s *Stay) State(now time.Time) StayState {
	p := s.Participant
	p.Steady = 0 // meaningless at another node
	return StayState{Participant: p, Account: stayAccountOf(s.Account), RoomName: s.RoomName, Reserved: s.meter.Reserved(),
		Lasted: lasted(s.meter.start, now), Granted: s.granted, CallGrant: s.callGrant, Half: s.half, Unpaid: s.unpaid}
}

// Disown ends the stay at this node after its call has failed over to another. Its xDR is free and provisional: the xDR of the new
// owner replaces it. An external billing system gets no record, because the session continues.
func (s *Stay) Disown() store.XDR { return s.disown(ending.Evidence{}) }

// DisownUnreplicated is Disown for a stay that is in no checkpoint, because it began in a partition of the site. Nobody else would end
// it. It is charged if e.SilentSince shows that the caller was served here, and its own session at an external billing system ends.
// The voice call is left to the new owner.
func (s *Stay) DisownUnreplicated(e ending.Evidence) store.XDR {
	x := s.disown(e)
	// A node that stalls at once, and for good, misses the confirmation of its checkpoint. It has no time to report, and its Stop would
	// hide the new owner's as a duplicate.
	ran := cmp.Or(e.StalledSince, e.LastStall.Since).Sub(s.Began())
	if 0 <= ran && ran < ending.MinOutage && x.Duration < ending.MinOutage {
		return x
	}
	_, conference := s.service.sessions(x)
	s.service.queueAccounting(Elsewhere.Stop, conference, s.granted)
	return x
}

func (s *Stay) disown(e ending.Evidence) store.XDR {
	now, service := s.service.clock.Now(), s.Participant.Rate.Service
	e.At, e.Owner, e.Stay.Began, e.Stay.PaidUntil = now, ending.Successor, s.meter.start, s.meter.Limit()
	e.Stay.VoiceCall = service != store.ServiceConferencing && !service.Extra()
	x := s.recordOf(ending.Decide(e))
	x.RecordedAt = micros(now)
	s.HandedOver()
	if !s.unpaid {
		s.service.settle(x)
	}
	return x
}

// HandedOver ends the stay at this node without a record, because another node has resumed it.
func (s *Stay) HandedOver() {
	s.service.calls.remove(s)
	s.forgetCopy()
}

// Resume continues a stay whose call has failed over to this node. From now on it is metered and settled here, and later writes of
// an earlier owner are ignored (store.Usage, TakeStay). kept is the time of the checkpoint by this node's clock; if it is zero, the
// stay's duration is taken from wall-clock times.
//
// The returned stay must be ended, even after an error. An error only means that the database was not updated; the stay
// continues because its caller is still connected.
func (s *Service) Resume(ctx context.Context, st StayState, kept time.Time, at store.Place, incarnation int64) (*Stay, error) {
	stay, began := s.restore(st, kept)
	p := &stay.Participant
	p.Ingress, p.Incarnation = at, incarnation
	p.IngressTerm++
	p.Steady = store.Steady(began)
	stay.applyGrants()
	if !began.After(s.clock.Now()) { // else it still rings
		stay.scheduleUpdates()
	}
	if stay.unpaid {
		return stay, nil
	}
	stay.count()
	if err := stay.Claim(ctx); err != nil {
		return stay, err
	}
	s.logger.Info("failover: stay taken over", "participant", p.ID, "account", p.AccountID, "term", p.IngressTerm, "reserved", st.Reserved)
	return stay, nil
}

// Claim records this node as the stay's owner, with the stay's current term.
func (s *Stay) Claim(ctx context.Context) error {
	if s.unpaid {
		return nil
	}
	reserved := s.meter.Reserved()
	if err := s.service.store.TakeStay(ctx, reserving(s.Participant, reserved), reserved); err != nil {
		return fmt.Errorf("record the failover of participant %s's stay to this node: %w", s.Participant.ID, err)
	}
	return nil
}

// SettleLost ends the stay of a call that has not survived its node's failure. e.At is that node's last sign of life. kept is as in
// Resume, and by the same clock.
//
// The xDR is provisional, and leaves the stay with that node: the node may only be cut off, and its own xDR then corrects this one.
func (s *Service) SettleLost(st StayState, kept time.Time, e ending.Evidence) (store.XDR, ending.Rule) {
	if fault.Planted(fault.OutageBilled) {
		e.At = s.clock.Now()
	}
	stay, began := s.restore(st, kept)
	e.Owner, e.Stay = ending.Lost, lostStay(stay.Participant, began, st.Reserved)
	v := ending.Decide(e)
	return stay.post(stay.recordOf(v)), v.Rule
}

// restore returns the stay of a checkpoint, and its start by this node's clock.
func (s *Service) restore(st StayState, kept time.Time) (_ *Stay, began time.Time) {
	p := st.Participant
	began = p.JoinedAt
	if !kept.IsZero() {
		began = kept.Add(-st.Lasted)
	}
	stay := &Stay{Participant: p, Account: st.Account.account(), RoomName: st.RoomName, service: s, known: st.Reserved,
		granted: st.Granted, callGrant: st.CallGrant, half: st.Half, unpaid: st.Unpaid, meter: s.newMeter(p, st.Reserved, st.Half)}
	stay.meter.Resumed(began, s.clock.Now())
	return stay, began
}

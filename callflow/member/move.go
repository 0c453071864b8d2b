package member

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// A conference moves in two ways. After the loss of its focus, each ingress locates the room again and rejoins. In a planned move the old
// focus announces it (roster.ParticipantState.Leaving), and each caller gets the new seat before it leaves the old one. The old focus
// releases callers who are late or relayed; they move as after a loss.
//
// A caller with two seats does not hear itself, because both share one port of one mixer: see conference/succession.go.

const (
	// overlapTime is how long a caller keeps its old seat: enough for all others to get a new one, even with a slow database.
	// The old focus releases late callers a second after that.
	overlapTime = 3 * time.Second
	// retryWithin is how soon a planned move must fail for a second attempt to be in time.
	retryWithin = time.Second
)

var (
	errSameFocus = errors.New("the conference continues at the same node")
	errRelays    = errors.New("the conference's next node mixes all callers itself")
)

// move gives the seat up and locates the room again. A caller whom this node mixes hears the others meanwhile.
func (r *router) move(cause store.ReleaseCause) {
	m := r.member
	r.focusStopped = cause == store.CauseShutdown
	if m.seat.linger() {
		r.leavePrevious()
		m.audio.lingering, m.seat, m.released, m.updates = m.seat, nil, nil, nil
	} else {
		silence, relayed := m.seat.unheard()
		m.unheard.lost(m.call.Now(), silence, relayed)
		m.seat.vacate(m.released)
		m.dropSeat()
		m.audio.restore()
	}
	r.begin()
	m.call.Step("move", "begun", string(cause))
}

// rejoin takes a caller who has lost its conference to the next focus.
func (r *router) rejoin(where sites.Assignment) error {
	m := r.member
	a := r.readmission(where)
	a.Keys = m.unheard.digits(*m.room, m.call.Now())
	return r.moveTo(where, a, true)
}

// followMove follows a planned move, which may be a merge into the main conference.
func (r *router) followMove(merge bool) {
	m, c := r.member, r.member.call
	if !m.Joined() || c.Charge.Stay == nil || m.audio.mixed == nil {
		return
	}
	if r.previous != nil {
		r.deferredMove = func() { r.followMove(merge) }
		return
	}
	began, old := c.Now(), m.seat
	err := r.overlap(merge)
	if err != nil && !errors.Is(err, errSameFocus) && !errors.Is(err, errRelays) && c.Now().Sub(began) < retryWithin {
		err = r.overlap(merge) // a firewall may have dropped the idle connection to the new focus; this one is new
	}
	if err != nil {
		c.Log().Info("planned move failed; the caller moves as after a loss", "error", err)
		if errors.Is(err, errUnreachable) {
			old.giveUp() // the old focus's BYE may not arrive either
		}
		return
	}
	r.previous, r.leavePreviousAt = old, began.Add(overlapTime)
}

// overlap gets a seat at the next focus while the caller keeps the current one.
func (r *router) overlap(merge bool) error {
	locate := r.locate
	if merge {
		locate = r.locateMain // a new local conference would end this one, although the merge may be called off
	}
	where, err := locate(r.where)
	if err != nil {
		return err
	}
	if where.Focus == r.where.Focus {
		return errSameFocus
	}
	return r.moveTo(where, r.readmission(where), false)
}

func (r *router) endOverlap() {
	next := r.deferredMove
	r.leavePrevious()
	if next != nil {
		next()
	}
}

func (r *router) leavePrevious() {
	if old := r.previous; old != nil {
		r.previous, r.leavePreviousAt, r.deferredMove = nil, time.Time{}, nil
		old.vacate(nil)
		old.close()
	}
}

// readmission returns the admission of a caller who keeps its role and mutes.
func (r *router) readmission(where sites.Assignment) conference.Admission {
	st := r.member.returning()
	st.Bridged = r.where.Kind == store.KindLocal && where.Kind == store.KindMain
	st.Calling = r.member.peer.ringing
	a := r.admission(where)
	a.Role, a.State, a.Newcomer, a.From = st.Role, &st, r.localOnly && st.Bridged, r.member.audio.mixed
	a.Transfer = r.member.transfer
	if where.Kind == store.KindLocal && !r.displaced.IsZero() {
		a.Displaced, a.Unheard = r.member.call.Now().Sub(r.displaced), r.unheard
	}
	return a
}

func (r *router) moveTo(where sites.Assignment, a conference.Admission, mayRelay bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), focus.RPCTimeout)
	defer cancel()
	if where.Focus == r.member.call.Node.Place {
		return r.moveLocal(ctx, where, a)
	}
	return r.moveRemote(ctx, where, a, mayRelay)
}

func (r *router) moveLocal(ctx context.Context, where sites.Assignment, a conference.Admission) error {
	m := r.member
	if err := m.service.config.Focus.Fence(a.Participant, m.stay().Participant.IngressTerm); err != nil {
		return err
	}
	s, err := m.service.config.Host.Admit(ctx, a)
	if err != nil {
		return err
	}
	entered := false
	defer unless(&entered, s.Cancel)
	seamless := m.audio.mixed != nil
	if err := m.audio.enter(s); err != nil {
		if !seamless {
			m.audio.restore()
		}
		return err
	}
	entered = true
	r.moved(localSeat{s}, where, s.Conference().Row(), seamless)
	return nil
}

func (r *router) moveRemote(ctx context.Context, where sites.Assignment, a conference.Admission, mayRelay bool) error {
	m := r.member
	got, err := r.reserve(ctx, where.Focus, a, m.stay().Participant.IngressTerm)
	if err != nil {
		return err
	}
	s, err := m.dialFocus(ctx, where.Focus, a, got.Mixed)
	if err != nil {
		r.cancelSeat(where.Focus, a.Participant)
		r.noteTimeout(where.Focus, err)
		return fmt.Errorf("%w: %w", errUnreachable, err)
	}
	if !got.Mixed && !mayRelay {
		s.vacate(nil)
		s.close()
		return errRelays
	}
	seamless := m.audio.mixed != nil && got.Mixed
	s.connect()
	r.moved(s, where, got.Conference, seamless)
	return nil
}

// moved completes a move. Unless it was seamless, the caller is told that it is reconnected.
func (r *router) moved(s seat, where sites.Assignment, conf store.Conference, seamless bool) {
	m, c := r.member, r.member.call
	r.seated(s, where, "move", conf.ID)

	p := m.stay().Participant
	conf.Seat(&p)
	record := store.Move{ID: p.ID, To: conf.ID, Focus: where.Focus, Epoch: where.Epoch, Opened: p.Opened}
	traces := c.Node.Tracing.Store
	c.Node.Write(outbox.Write{What: "move of participant " + string(p.ID), Do: func(ctx context.Context) error {
		return traces.MoveStay(ctx, record)
	}})

	m.stay().Move(conf, where.Focus, where.Epoch)
	m.unheard = unheardDTMF{}
	r.journey.Returned(where.Focus, c.Now())
	c.Failover.Save()
	c.Log().Info("caller moved", "conference", conf.ID, "node", where.Focus.Node)
	if seamless {
		return
	}
	if !m.onHold() {
		s.Hold(false) // the caller may have resumed on its way back to a conference that still has it on hold
	}
	if m.Policy().Announce {
		s.Say(prompt.Reconnected)
	}
}

package member

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/focus/spokenname"
	"github.com/conclave-voice/conclave/callflow/member/journey"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

const (
	// locateTimeout bounds the RPCs that locate a conference or reserve a seat in it.
	locateTimeout = 5 * time.Second
	// pingTimeout exceeds the longest round trip between sites, and is short compared with gossip's failure detection.
	pingTimeout = 600 * time.Millisecond
	// logInterval is between the logged failures of one call, which tries five times a second during a partition.
	logInterval = 10 * time.Second
)

var (
	errHungUp      = errors.New("the caller has hung up")
	errNoQuorum    = errors.New("the site has no quorum to place the call's bridge")
	errUnreachable = errors.New("the conference's node cannot be reached")
)

// router takes a member into its conference. It performs the steps that package journey decides on.
type router struct {
	member  *Member
	journey journey.Journey
	where   sites.Assignment // of the conference that was entered last
	// participant is the caller's id in that conference.
	participant store.ParticipantID
	mergeBegan  time.Time
	// handoverBegan is set until a call that was handed over is back in its conference.
	handoverBegan time.Time
	// homeward is set while the caller goes from a local conference to the room's main one.
	homeward bool
	// localOnly is set if the caller has been in local conferences only.
	localOnly bool
	// focusStopped is set if the last focus has shut down, so no link that comes back would bring the conference back.
	focusStopped bool
	// unvouched is set until a caller who has come from another site with a stale state learns its new one.
	unvouched bool
	// seeksMain is set for a callee who has not found its caller in a local conference.
	seeksMain bool
	// quorumless is the next place to try for one who has not found it in the main conference, or zero.
	quorumless intern.Value[sites.Assignment]
	// displaced is when a partition took the caller out of the main conference. It is zero while the caller is there.
	displaced time.Time
	// unheard is as in conference.Admission.
	unheard store.Place
	// previous is the old seat during a planned move.
	previous        seat
	leavePreviousAt time.Time
	// deferredMove follows a planned move that has begun meanwhile; nil if none has.
	deferredMove func()
	// voided is the stay of the attempt that has just failed, or nil.
	voided    *billing.Stay
	voidCause store.ReleaseCause
	loggedAt  time.Time
	rehoming  rehoming
}

func newRouter(m *Member) router {
	return router{member: m, journey: journey.Journey{Here: m.service.node.Place}}
}

func (r *router) begin() {
	r.member.state = joining
	r.journey.Begin(r.member.call.Now(), r.member.HasJoined())
	r.member.outage.observe()
}

// attempt tries to enter the conference, if an attempt is due.
func (r *router) attempt() {
	m, c := r.member, r.member.call
	reached := "locate"      // the trace step
	defer r.endVoided(false) // after a panic
	if !c.Now().Before(r.journey.Due()) && m.peer.callee.awaitsRepair(m) {
		r.journey.Begin(c.Now(), false)
	}
	for step := r.journey.Next(c.Now()); ; {
		switch step.Kind {
		case journey.Locate:
			where, err := r.locate(step.Where)
			step = r.journey.Located(c.Now(), where, m.service.suspects.has(where.Focus, c.Now()), err)
		case journey.Ping:
			answers := m.service.ping(step.Where.Focus)
			step = r.journey.Pinged(c.Now(), answers, m.service.config.Foci.Alive(step.Where.Focus))
		case journey.Around:
			around, err := r.bypass(step.Where)
			step = r.journey.Found(c.Now(), around, err)
		case journey.Enter:
			if r.journey.AwaitsFailover(c.Now(), r.doubt()) || step.Where != r.where && r.endsWithBridge() {
				return
			}
			var err error
			if reached, err = r.enter(step.Where); err == nil {
				return
			}
			failure := failureOf(reached, err)
			m.peer.callee.blocked = errors.Is(err, errUnreachable) && step.Where.Focus.Site != c.Node.Place.Site
			if errors.Is(err, conference.ErrGone) && m.peer.callee.awaitsCaller(m) {
				failure, r.seeksMain = journey.Transient, step.Where.Kind == store.KindLocal
				if !r.seeksMain && !m.peer.callee.reclaims(m) {
					r.quorumless.Set(m.service.findQuorumless(m.room.ID, step.Where.Focus.Site))
				}
			}
			step = r.journey.Failed(c.Now(), failure, err)
			r.endVoided(step.Kind == journey.Wait && !c.Leg.HungUp())
		case journey.Wait:
			m.audio.restoreIfDropped()
			if step.Err != nil && c.Now().Sub(r.loggedAt) >= logInterval {
				r.loggedAt = c.Now()
				c.Log().Info("joining the conference failed; retrying", "step", reached, "error", step.Err)
			}
			if step.Slow && m.audio.mixed == nil && !m.Policy().AppControlled {
				c.Audio.Say(call.NoTag, prompt.Moved)
			}
			return
		case journey.Refuse:
			if !r.endsWithBridge() {
				m.Refuse(reached, step.Err)
			}
			return
		case journey.Leave:
			c.Failover.Lose("another node has taken it over")
			return
		}
	}
}

// doubt tells whether another node may take the call over before the caller is seated.
func (r *router) doubt() journey.Doubt {
	f := &r.member.call.Failover
	d := journey.Doubt{Silent: f.MayHaveMoved()}
	if !r.member.Policy().TwoParty { // such a call has no code to lose, and may be an emergency call
		d.TakeoverWithin = f.TakeoverWithin()
	}
	return d
}

func failureOf(step string, err error) journey.Failure {
	switch {
	case errors.Is(err, focus.ErrTaken):
		return journey.Taken
	case focus.Outdated(err):
		return journey.Ended
	case step == "authorize" || focus.RefusalOf(err).Err != nil:
		return journey.Final
	}
	return journey.Transient
}

// enter takes the caller into a conference. With an error it returns the trace step that has failed.
func (r *router) enter(where sites.Assignment) (step string, err error) {
	m, c := r.member, r.member.call
	if m.HasJoined() {
		return "move", r.rejoin(where)
	}
	if c.Leg.HungUp() {
		return "join", errHungUp
	}
	// The conference may have ended while the caller said its name, or its phone rang.
	timetable, open := m.service.config.Focus.Opening(&m.room.Room, m.role)
	if !open {
		return "schedule", roster.ErrClosed
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	if own := conference.PromptsOf(m.room); own != nil { // this node may mix the caller
		c.Audio.Fetch(m.room.CustomerID, own...)
	}
	a := r.admission(where)
	a.Role, a.Muted, a.Traits, a.State = m.role, m.Options.Muted, m.Options.Traits, m.Options.Resume
	a.Timetable = timetable
	a.CallsPeer, a.From, a.Newcomer = m.callsPeer(), m.audio.mixed, m.peer.callee.isLate()
	if m.Policy().CountsTowardLimit {
		account, err := m.service.config.Directory.Account(ctx, store.Scope{}, m.room.AccountID)
		if err != nil {
			return "account", err
		}
		a.AccountLimit = account.MaxParticipants
	}
	if where.Focus == c.Node.Place {
		step, err = r.joinLocal(ctx, where, a)
	} else {
		step, err = r.joinRemote(ctx, where, a)
	}
	if err != nil {
		return step, err
	}
	if a.CallsPeer {
		m.callPeer(a)
	}
	c.Emit(call.Delivered{})
	for _, early := range m.unheard.take() {
		c.Emit(early.DTMF)
	}
	return "", nil
}

// admission returns the fields that joining and moving have in common.
func (r *router) admission(where sites.Assignment) conference.Admission {
	m, c := r.member, r.member.call
	a := conference.Admission{
		Room: *m.room, Caller: m.name(), Language: c.Target.Language, Chosen: c.Target.Chosen,
		Kind: where.Kind, Epoch: where.Epoch, Run: where.Run, Alone: where.Alone,
	}
	if m.Policy().TwoParty {
		a.Identity = m.Identity.Own()
	}
	if m.Policy().Keys == conference.KeysMenu {
		a.Fingerprint = m.fingerprint()
	}
	if m.Policy().PairsMedia() {
		a.Leg, a.Ingress = m.Identity.leg(), c.Node.Place
	}
	if stay := m.stay(); stay != nil && (m.HasJoined() || !m.Policy().SeparateStays) {
		a.Participant = stay.Participant.ID
	} else {
		a.Participant = store.NewParticipantID() // for each attempt: a voided stay cannot begin again
	}
	return a
}

func (r *router) joinLocal(ctx context.Context, where sites.Assignment, a conference.Admission) (step string, err error) {
	m, c := r.member, r.member.call
	s, err := m.service.config.Host.Admit(ctx, a)
	if err != nil {
		return "seat", err
	}
	entered := false
	defer unless(&entered, s.Cancel)
	if room := s.Conference().Room(); room.Version == m.room.Version && !m.Policy().TwoParty {
		m.SetRoom(room, m.role) // one copy for all callers
	}
	if err := r.authorize(ctx, a.Participant, s.Conference().SharedRow(), where, new(s.Expected())); err != nil {
		return "authorize", err
	}
	if m.isCallee() {
		defer m.service.noteEntering(a.Participant, c.Row.ID)()
		if conference.SpansNodes(s) {
			c.AwaitCommit()
		}
	}
	if c.Leg.HungUp() {
		r.void(store.CauseHangup)
		return "join", errHungUp
	}
	if err := m.audio.enter(s); err != nil {
		m.audio.restore()
		r.void(store.CauseRefused)
		return "join", err
	}
	m.service.addStay(m)
	r.seated(localSeat{s}, where, "join", s.Conference().ID())
	entered = true
	return "", nil
}

// joinRemote reserves a seat at the focus, authorizes the stay here, and then calls the focus.
func (r *router) joinRemote(ctx context.Context, where sites.Assignment, a conference.Admission) (step string, err error) {
	m, c := r.member, r.member.call
	reserving, cancel := context.WithTimeout(ctx, locateTimeout)
	got, err := r.reserveFirst(reserving, where.Focus, a)
	cancel()
	if err != nil {
		return "seat", err
	}
	if err := r.authorize(ctx, a.Participant, new(got.Conference), where, got.Expected); err != nil {
		r.cancelSeat(where.Focus, a.Participant)
		return "authorize", err
	}
	if m.isCallee() { // see answerAfterCallee
		c.AwaitCommit()
	}
	s, err := m.dialFocus(ctx, where.Focus, a, got.Mixed)
	if err == nil && c.Leg.HungUp() {
		s.PassOn(conference.Parting{Q850: c.HangupCause()}) // the focus has connected the other party of a bridge already
		s.hangUp(store.CauseHangup)
		s.close()
		err = errHungUp
	}
	if err != nil {
		r.void(store.CauseError)
		r.cancelSeat(where.Focus, a.Participant)
		if errors.Is(err, conference.ErrNodeFull) {
			return "seat", err
		}
		r.noteTimeout(where.Focus, err)
		return "forward", fmt.Errorf("%w: %w", errUnreachable, err)
	}
	m.service.addStay(m)
	if got.Expected != nil { // if the conference is lost before it sends the state, the caller must not stay muted
		m.participantState, m.unheard.unconfirmed = got.Expected, true
	}
	s.connect()
	r.seated(s, where, "forward", got.Conference.ID)
	return "", nil
}

// reserveFirst reserves the seat of a caller who has not joined yet. It asks without a term, as the previous release does, whose nodes
// could otherwise not take the call over. A focus refuses that if an earlier owner has joined since the checkpoint; the term then decides.
func (r *router) reserveFirst(ctx context.Context, node store.Place, a conference.Admission) (focus.Reserved, error) {
	got, err := r.reserve(ctx, node, a, 0)
	if stay := r.member.stay(); errors.Is(err, focus.ErrTaken) && stay != nil {
		return r.reserve(ctx, node, a, stay.Participant.IngressTerm)
	}
	return got, err
}

func (r *router) reserve(ctx context.Context, node store.Place, a conference.Admission, term uint64) (focus.Reserved, error) {
	config := &r.member.service.config
	want := focus.Reservation{Admission: a, Name: spokenname.Encode(r.member.Options.Name), Term: term}
	captioned := a.Room.Captions == store.CaptionsAlways || a.State != nil && a.State.Captions != nil
	want.Mixes = config.Host.Mixes(r.member.Options.Audible || r.member.Options.Video && r.member.Policy().Video || captioned)
	got, err := config.Foci.Reserve(ctx, node, want)
	if err != nil {
		r.noteTimeout(node, err)
	}
	return got, err
}

// cancelSeat frees a reserved seat. If that fails, the reservation expires.
func (r *router) cancelSeat(node store.Place, id store.ParticipantID) {
	ctx, cancel := context.WithTimeout(context.Background(), focus.RPCTimeout)
	defer cancel()
	if err := r.member.service.config.Foci.Cancel(ctx, node, id); err != nil {
		r.member.call.Log().Debug("cancelling the seat failed", "node", node.Node, "error", err)
	}
}

// noteTimeout tells the journey if a node has not answered. A refusal is an answer.
func (r *router) noteTimeout(node store.Place, err error) {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, signaling.ErrTimeout) || errors.Is(err, signaling.ErrTransport) {
		answers := r.member.service.ping(node)
		r.journey.Unanswered(node, answers, r.member.call.Now())
	}
}

func (s *Service) ping(node store.Place) bool {
	ctx, cancel := context.WithTimeout(context.Background(), pingTimeout)
	defer cancel()
	return s.config.Foci.Ping(ctx, node) == nil
}

// authorize reserves money for the time in the conference, if that is billed. expected may be nil.
func (r *router) authorize(
	ctx context.Context, id store.ParticipantID, conf *store.Conference, where sites.Assignment, expected *roster.ParticipantState,
) error {
	m, c := r.member, r.member.call
	p := c.Charge.Participant(id)
	p.Focus, p.Epoch, p.JoinedAt, p.Leg = where.Focus, where.Epoch, c.Now(), store.Leg{Since: c.AnsweredAt()}
	conf.Seat(&p)
	if expected != nil && Waits(*expected) {
		p.Waited = store.StillWaits
	}
	switch {
	case !m.Policy().ChargesStays:
	case m.Policy().SeparateStays:
		p.AccountID = m.room.AccountID
		stay, err := c.Node.Billing.AuthorizeAdHoc(ctx, p, m.room.Name)
		if err != nil {
			return err
		}
		c.Charge.Conferencing = stay
	case c.Charge.Stay != nil: // of a dial-out: one reservation covers both
		if err := c.Charge.Stay.Enter(ctx, p); err != nil {
			return err
		}
	default:
		stay, err := c.Node.Billing.AuthorizeStay(ctx, p, billing.Dialled{Number: c.Target.Number, CustomerID: c.Target.CustomerID}, m.room.Name)
		if err != nil {
			return err
		}
		c.Charge.Stay = stay
	}
	c.Step("authorize", call.OK, m.stay().Promise())
	return nil
}

// void reverts authorize for a caller who has not got in. endVoided must follow.
func (r *router) void(cause store.ReleaseCause) {
	c := r.member.call
	switch stay := c.Charge.Stay; {
	case !r.member.Policy().ChargesStays:
	case r.member.Policy().SeparateStays:
		r.voided, r.voidCause, c.Charge.Conferencing = c.Charge.Conferencing, cause, nil
	case stay.Participant.CalledOut:
		ctx, cancel := c.Node.StoreContext(context.Background())
		defer cancel()
		stay.Exit(ctx)
	default:
		r.voided, r.voidCause, c.Charge.Stay = stay, cause, nil
	}
}

// endVoided ends the stay of a failed attempt. Only the last attempt gets a usage record.
func (r *router) endVoided(retries bool) {
	stay, now := r.voided, r.member.call.Now()
	r.voided = nil
	switch {
	case stay == nil:
	case retries:
		stay.Withdraw(now, r.voidCause)
	default:
		stay.Void(now, r.voidCause)
	}
}

// seated makes s the member's seat.
func (r *router) seated(s seat, where sites.Assignment, step string, conf store.ConferenceID) {
	m, c, was := r.member, r.member.call, r.where.Kind
	if m.isCallee() {
		m.peer.callee.seated = true
	}
	if where.Kind == store.KindMain {
		r.homeward, r.localOnly, r.displaced, r.unheard = false, false, time.Time{}, store.Place{}
	} else if !m.HasJoined() {
		r.localOnly = true
	}
	m.state, m.seat, m.released, m.updates, m.conference, r.where = joined, s, s.Released(), s.StateUpdates(), conf, where
	r.participant, r.handoverBegan = m.Participant(), time.Time{}
	detail := string(conf)
	if where.Focus != c.Node.Place {
		detail += " at " + focus.NodeName(where.Focus)
	}
	c.Step(step, call.OK, detail)
	// The main conference may still have the caller on hold from before the partition.
	if m.onHold() || was == store.KindLocal && where.Kind == store.KindMain {
		m.reportHold(s)
	}
	switch {
	case where.Kind == was:
	case where.Kind == store.KindLocal:
		s.Say(prompt.LocalConference)
	case was == store.KindLocal:
		s.Say(prompt.MainConference)
	}
	m.outage.observe()
	c.Flush()
	c.Failover.Save()
	c.Emit(Joined{})
}

// unless is deferred to free a resource if the rest of a function fails or panics.
func unless(done *bool, free func()) {
	if !*done {
		free()
	}
}

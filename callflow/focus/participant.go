package focus

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/call/tracing"
	"github.com/conclave-voice/conclave/callflow/focus/spokenname"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// orphanTimeout is how long a participant keeps its seat after its ingress has died, because the call may fail over. It is
// also the interval of that check, since a caller on hold is silent too.
const orphanTimeout = 15 * time.Second

// participant is another node's caller in a conference of this node. It is the leg.Application of the call from that node.
type participant struct {
	call.Base
	leg.Idle

	// Constant once the participant is listed.
	service        *Service
	id             store.ParticipantID
	ingress        store.Place
	term           uint64
	mixedAtIngress bool // the call has no audio
	seat           *conference.Seat

	polled atomic.Int64 // when the ingress last asked for a report, in Unix ns

	// Owned by the leg's turn.
	span        *tracing.Trail
	released    <-chan conference.Release       // nil before the seat is entered
	updates     <-chan *roster.ParticipantState // nil unless the caller is relayed
	state       roster.ParticipantState
	stateUnsent bool
	outage      time.Duration // as in conference.Parting
	checkedAt   time.Time     // when the ingress was last asked about the call
	waitedAt    time.Duration // when the caller last waited for the other party, by the media clock
	held        bool          // the endpoint may send nothing
	stopHandled bool
	over        bool
}

var _ leg.Application = (*participant)(nil)

func newParticipant(s *Service, row store.Call, h InviteToken) *participant {
	row.ID = h.Call
	p := &participant{Base: call.Base{Node: s.node, Row: row}, service: s, id: h.Participant, ingress: h.From}
	p.Leg = leg.New(&s.node.Legs, p)
	p.LogWith("participant", p.id, "ingress", p.ingress.Node)
	return p
}

// serve answers the INVITE and enters the conference.
func (p *participant) serve(ctx context.Context, in *signaling.Invite, r *reservation) {
	p.span = p.Node.Tracing.Tracer.Focus(p.Row.ID, p.id, p.ingress, p.Row.StartedAt)
	p.Export(p.span)
	p.Node.Tasks.Add()
	answered := false
	defer func() {
		if !answered {
			p.seat.Cancel()
			p.close()
		}
	}()
	if answered = p.Setup(in, func() bool { return p.answer(ctx, in) }); answered {
		p.Leg.Begin(func() { p.enter(r.name) }, p.close)
	}
}

func (p *participant) answer(ctx context.Context, in *signaling.Invite) bool {
	if !p.mixedAtIngress {
		if err := p.Leg.Open(leg.Peer{Node: true}); err != nil {
			p.Reject(in, p.NoPort(err, call.RetryAfter))
			return false
		}
		p.Leg.Media().ReportEvery(RTCPInterval)
	}
	description, rejection := p.Negotiate(in)
	if rejection != nil {
		p.Reject(in, rejection)
		return false
	}
	if !p.AnswerInvite(ctx, in, description) {
		return false
	}
	if p.mixedAtIngress {
		p.Step("answer", call.OK, "its own node mixes the caller")
	} else {
		p.Step("answer", call.OK, p.Leg.Agreement())
	}
	return true
}

func (p *participant) enter(name []int16) {
	defer func() { // also after a panic
		if p.released == nil {
			p.seat.Cancel()
		}
	}()
	p.seat.Notify(p.Leg.Wake)
	var port *mixer.Port
	if !p.mixedAtIngress {
		port = p.Leg.Port()
	}
	if err := p.seat.Enter(port, spokenname.Decode(name)); err != nil {
		p.Log().Info("forwarded caller not admitted", "error", err)
		cause := RefusalOf(err).Cause
		if Outdated(err) {
			cause = store.CauseMoved       // the ingress locates the room again
			p.sendState(p.seat.Expected()) // otherwise it would assume that the caller was muted
		}
		p.hangUp(cause)
		return
	}
	p.released = p.seat.Released()
	if !p.mixedAtIngress {
		p.updates = p.seat.StateUpdates()
	}
	p.Step("join", call.OK, string(p.seat.Conference().ID()))
}

func (p *participant) Ready() func() {
	select {
	case st := <-p.updates: // before a release, so that a caller who moves keeps its state
		return func() { p.sendState(*st) }
	default:
	}
	select {
	case r := <-p.released:
		return func() { p.Row.Q850, p.outage = r.Q850, r.Outage; p.hangUp(r.Cause) }
	default:
	}
	if !p.stopHandled && p.Stopping.IsSet() {
		p.stopHandled = true
		return p.seat.LeaveAtShutdown
	}
	return nil
}

// Tick checks that the caller and its ingress are still there.
func (p *participant) Tick() {
	if p.stateUnsent {
		p.sendState(p.state)
	}
	silence := p.Now().Sub(time.Unix(0, p.polled.Load()))
	if !p.mixedAtIngress {
		now, media, limit := p.Node.Legs.Media.Now(), p.Leg.Media(), p.seat.Conference().Room().Forward.Emergency().Timeout(p.Node.MediaTimeout)
		if p.seat.Conference().Policy().TwoParty && !p.state.Connected { // an unanswered caller need send nothing
			p.waitedAt = now
		}
		if quiet, expected := media.Quiet(now); limit > 0 && min(quiet, now-p.waitedAt) > limit && !expected && !p.held {
			p.Step("media", call.Failed, "no RTP for "+limit.String())
			p.seat.PassOn(conference.Parting{Outage: quiet})
			p.seat.Leave(store.CauseMediaTimeout)
			return
		}
		silence = media.Silence(now)
	}
	if silence > orphanTimeout && p.isOrphan() {
		p.Log().Warn("participant removed: its ingress no longer has the call", "silence", silence)
		p.seat.Leave(store.CauseNodeFailure)
	}
}

// isOrphan reports whether the ingress is dead, has restarted, or has moved the caller.
func (p *participant) isOrphan() bool {
	if p.Now().Sub(p.checkedAt) < orphanTimeout {
		return false
	}
	p.checkedAt = p.Now()
	nodes := p.service.config.Peers
	if !nodes.Alive(p.ingress) {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), RPCTimeout)
	defer cancel()
	return errors.Is(nodes.UpdateState(ctx, p.ingress, p.id, p.state), ErrNoSuchCaller)
}

// sendState sends the participant state to the ingress, which needs it if this node is lost. The next tick retries.
func (p *participant) sendState(st roster.ParticipantState) {
	ctx, cancel := context.WithTimeout(context.Background(), RPCTimeout)
	defer cancel()
	p.state = st
	err := p.service.config.Peers.UpdateState(ctx, p.ingress, p.id, st)
	p.stateUnsent = err != nil
	if p.stateUnsent {
		p.Log().Debug("sending the participant state to the ingress failed", "error", err)
	}
}

func (p *participant) Pressed(digit byte, _ leg.Method) {
	if !p.mixedAtIngress {
		p.seat.Key(digit)
		p.service.PressEarly(p.seat.Caller, digit)
	}
}

// execute runs a command. A conference that is moving refuses it: the ingress may already have taken the participant state
// along, and sends the command to the next focus.
func (p *participant) execute(k conference.Command) error {
	if p.seat.Conference().Leaving() {
		return conference.ErrNoSuch
	}
	return p.seat.Conference().Do(k)
}

func (p *participant) hangUp(cause store.ReleaseCause) {
	p.over, p.Row.Cause = true, cause
	p.Step("release", string(cause), "")
	p.sendFinalReport()
	p.Leg.Disconnect(Reason(cause, conference.Parting{Q850: p.Row.Q850, Outage: p.outage}))
}

func (p *participant) Ended(end signaling.End, _ time.Time) {
	if p.over {
		return // our own BYE
	}
	lost := store.CauseLost
	if p.seat.Conference().Policy().TwoParty { // the caller's own call may go on
		lost = store.CauseNodeFailure
	}
	// A BYE without a cause is no hang-up: the ingress's SIP stack sends one if our answer comes after its timeout.
	cause := cmp.Or(CauseOf(end), lost)
	p.Step("bye", end.By.String(), strings.TrimSpace(string(end.Cause)+" "+end.Reason))
	p.Row.Cause, p.over = cause, true
	p.seat.PassOn(PartingOf(end))
	p.seat.Leave(cause)
	<-p.released
}

func (p *participant) AudioFailed() {
	p.Log().Error("call failed: panic in its media path")
	p.Step("media", call.Failed, call.PanicDetail)
	p.seat.Leave(store.CauseError)
}

func (p *participant) Broken() {
	p.Log().Error("call failed: panic")
	p.Step("panic", call.Failed, call.PanicDetail)
	if p.released != nil {
		_ = p.Contain(func() { p.seat.Leave(store.CauseError) })
	}
	_ = p.Contain(func() { p.hangUp(store.CauseError) })
	p.over = true
}

func (p *participant) Over() bool { return p.over }

func (p *participant) close() {
	defer p.Node.Tasks.Done()
	defer p.service.remove(p)
	p.Leg.Close()
	p.Row.EndedAt = p.Now()
	p.Step("end", call.OK, string(p.Row.Cause))
	p.span.End(p.Row)
	p.Log().Info("call ended", "cause", p.Row.Cause)
}

// report returns the media report. A relayed caller has none until its call is answered. Any goroutine may call it.
func (p *participant) report() (r mediastats.Report, known bool) {
	media := p.Leg.Live()
	if media == nil {
		r.Inbound, r.Untold = mediastats.DirectionOf(p.service.config.Host.VoiceRating(p.id)), p.seat.UndeliveredFor()
		return r, p.mixedAtIngress
	}
	r.Quality, r.Source = mediastats.Of(media), media.Source()
	r.Silence, r.Unheard = media.Silence(p.Node.Legs.Media.Now()), media.Unheard()
	return r, true
}

// sendFinalReport skips a call that a newer one has replaced: its ingress has finished with it, or is dead.
func (p *participant) sendFinalReport() {
	r, known := p.report()
	if !known || p.mixedAtIngress || p.service.participant(p.id) != p {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), ReportTimeout)
	defer cancel()
	if err := p.service.config.Peers.MediaEnded(ctx, p.ingress, p.id, r); err != nil {
		p.Log().Debug("sending the media report to the ingress failed", "error", err)
	}
}

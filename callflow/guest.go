package callflow

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

const (
	// orphanTime is how long the seat of a guest is kept whose node has died: the caller may come back by
	// another one. So often it is looked at: a caller on hold is silent too.
	orphanTime = 15 * time.Second
	// focusReports is how often a focus says by RTCP what has arrived there. When that is nothing
	// new for as long as focusSilence of what was sent to it, the way there is cut, though not the way back.
	focusReports = 500 * time.Millisecond
)

// guest is another node's caller in a conference of this one. That node has the call: the money, the trace,
// and the words before the end. It is a leg.Application.
type guest struct {
	line
	participant store.ParticipantID
	from        store.Place      // the node that has the call
	term        uint64           // how often the call has been taken over; hosting.mu
	mixed       bool             // by that node: there is no audio here
	kept        *conference.Seat // that its node has reserved; hosting.mu
	polled      atomic.Int64     // when that node last asked for a report, Unix ns; 0: never

	// Owned by the leg's goroutine, whichever that is just now.
	leg.Idle
	seat     *conference.Seat
	release  <-chan conference.Release
	standing <-chan roster.Standing
	has      roster.Standing // the latest
	untold   bool            // to its node
	asked    time.Time       // when its node was, about it
	held     bool            // by its telephone, which may send nothing then
	over     bool
}

var _ leg.Application = (*guest)(nil)

// makeGuest is a guest who has not got a seat yet.
func makeGuest(e *Engine, row store.Call, h Handover) *guest {
	g := &guest{participant: h.Participant, from: h.From}
	row.ID = h.Call
	g.line = newLine(e, row, e.legs, g)
	return g
}

// Log says which caller something is about.
func (g *guest) Log() hclog.Logger {
	return g.trace.log().With("participant", g.participant, "ingress", g.from.Node)
}

// answer opens the media and answers the call of the guest's node.
func (g *guest) answer(ctx context.Context, in *signaling.Invite) bool {
	if g.mixed {
		if description, fits := g.describe(in); !fits || !g.pickUp(ctx, in, description) {
			return false
		}
		g.step("answer", ok, "its own node mixes the caller")
		return true
	}
	if err := g.leg.Open(leg.Peer{Node: true}); err != nil {
		g.refuseForPort(in, err, refusedPause)
		return false
	}
	g.leg.Media().ReportEvery(focusReports)
	description, fits := g.describe(in)
	if !fits || !g.pickUp(ctx, in, description) {
		return false
	}
	g.step("answer", ok, g.leg.Agreement())
	return true
}

// enter is how a guest's call begins: in its conference.
func (g *guest) enter(kept *reserved) {
	in := false
	defer unless(&in, kept.seat.Cancel)
	kept.seat.Notify(g.leg.Wake)
	var port *mixer.Port
	if !g.mixed {
		port = g.leg.Port()
	}
	if err := kept.seat.Enter(port, recordedName(kept.name, prompt.Narrowband)); err != nil {
		g.Log().Info("forwarded caller not let in", "error", err)
		cause := refusalOf(err)
		if outdated(err) {
			cause = store.CauseMoved      // its node asks anew
			g.stood(kept.seat.Expected()) // else it would take the caller for one who was muted
		}
		g.hangUp(cause)
		return
	}
	in = true
	g.seat, g.release = kept.seat, kept.seat.Released()
	if !g.mixed {
		g.standing = kept.seat.Standing()
	}
	g.step("join", ok, string(kept.seat.Conference().ID()))
}

// Ready is what the conference has to say.
func (g *guest) Ready() func() {
	select {
	case st := <-g.standing:
		return func() { g.stood(st) }
	default:
	}
	select {
	case r := <-g.release:
		return func() { g.hangUp(r.Cause) }
	case <-g.stop:
		return func() {
			g.stop = nil
			g.seat.Leave(store.CauseShutdown)
		}
	default:
		return nil
	}
}

// Tick looks whether the caller is still there, and its node.
func (g *guest) Tick() {
	if g.untold {
		g.stood(g.has)
	}
	if g.mixed {
		if asked := time.Unix(0, g.polled.Load()); g.now().Sub(asked) > orphanTime && g.isOrphan() {
			g.Log().Warn("the node that took the call does not have it any more; the caller is let go", "node", g.from.Node)
			g.seat.Leave(store.CauseNodeFailure)
		}
		return
	}
	now, media := g.engine.config.Media.Now(), g.leg.Media()
	quiet, rightly := media.Quiet(now)
	limit := g.engine.config.MediaTimeout
	switch {
	case limit > 0 && quiet > limit && !rightly && !g.held:
		g.step("media", failed, "no RTP for "+limit.String())
		g.seat.Leave(store.CauseMediaTimeout)
	case media.Silence(now) > orphanTime && g.isOrphan():
		g.Log().Warn("the node that took the call no longer has it; the caller is let go", "silence", media.Silence(now))
		g.seat.Leave(store.CauseNodeFailure)
	}
}

// isOrphan says whether the guest's node is dead, or has nothing to do with this one any more: it was dead,
// or has moved the caller.
func (g *guest) isOrphan() bool {
	if g.now().Sub(g.asked) < orphanTime {
		return false
	}
	g.asked = g.now()
	foci := g.engine.config.Foci
	if !foci.Alive(g.from) {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), focusTime)
	defer cancel()
	return errors.Is(foci.Standing(ctx, g.from, g.participant, g.has), ErrNoSuchCaller)
}

// stood tells the guest's node what the guest has in the conference, which that needs when this one is
// lost; again a second later where that fails.
func (g *guest) stood(st roster.Standing) {
	g.has, g.untold = st, false
	ctx, cancel := context.WithTimeout(context.Background(), focusTime)
	defer cancel()
	if err := g.engine.config.Foci.Standing(ctx, g.from, g.participant, st); err != nil {
		g.untold = true
		g.Log().Debug("the ingress was not told of the caller's standing", "error", err)
	}
}

// Pressed is a key in the conference.
func (g *guest) Pressed(d byte, _ leg.Method) { g.seat.Key(d) }

// command carries out what the guest wants. A conference that is leaving takes no more commands: the guest's
// node may have taken its standing along already, and gives the command to the next focus.
func (g *guest) command(k conference.Command) error {
	if g.seat.Conference().Leaving() {
		return conference.ErrNoSuch
	}
	return g.seat.Conference().Do(k)
}

// hold is what the guest's node tells of the telephone: media may be held for the time of a move.
func (g *guest) hold(held bool) {
	g.held = held
	g.seat.Hold(held)
}

// hangUp ends the call from this side.
func (g *guest) hangUp(cause store.ReleaseCause) {
	g.over, g.row.Cause = true, cause
	g.step("release", string(cause), "")
	g.reportEnd()
	g.leg.Hangup(200, string(cause))
}

// Ended: the guest's node has ended the call, or is lost.
func (g *guest) Ended(end signaling.End, _ time.Time) {
	if g.over {
		return // this side did it
	}
	cause := causeOf(end)
	switch {
	case cause != "":
	case end.By == signaling.ByPeer:
		cause = store.CauseHangup
	default:
		cause = store.CauseLost
	}
	g.step("bye", end.By.String(), strings.TrimSpace(string(end.Cause)+" "+end.Reason))
	g.row.Cause, g.over = cause, true
	g.seat.Leave(cause)
	<-g.release
}

// AudioFailed ends a call whose port was taken out of its mixer.
func (g *guest) AudioFailed() {
	g.Log().Error("the call ends because of a bug in this program, in its audio")
	g.step("media", failed, mistake)
	g.seat.Leave(store.CauseError)
}

// Broken ends a call in which something has panicked.
func (g *guest) Broken() {
	g.Log().Error("the call ends because of a bug in this program")
	g.step("panic", failed, mistake)
	if g.seat != nil {
		_ = g.contain(func() { g.seat.Leave(store.CauseError) })
	}
	_ = g.contain(func() { g.hangUp(store.CauseError) })
	g.over = true
}

// Over says whether the call has ended.
func (g *guest) Over() bool { return g.over }

// finish closes what the call still holds.
func (g *guest) finish() {
	g.leg.Close()
	g.row.EndedAt = g.now()
	g.step("end", ok, string(g.row.Cause))
	g.trail.End(g.row)
	g.Log().Info("call ended", "cause", g.row.Cause)
}

// report is what this node tells of the guest; ok is false until the call is answered.
func (g *guest) report() (r MediaReport, ok bool) {
	media := g.leg.Live()
	if media == nil {
		voice := directionOf(g.engine.config.Host.VoiceRating(g.participant))
		return MediaReport{Quality: Quality{Inbound: voice}, Untold: g.kept.Untold()}, g.mixed
	}
	return MediaReport{Quality: qualityOf(media), Source: media.Source(), Silence: media.Silence(g.engine.config.Media.Now()), Unheard: media.Unheard()}, true
}

// reportEnd tells the guest's node how its media was. Of a call that a later one has succeeded it tells
// nothing: that node has done with it, or is dead.
func (g *guest) reportEnd() {
	r, known := g.report()
	if !known || g.mixed || g.engine.hosted(g.participant) != g {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), pollTime)
	defer cancel()
	if err := g.engine.config.Foci.MediaEnded(ctx, g.from, g.participant, r); err != nil {
		g.Log().Debug("the ingress was not told of the media", "error", err)
	}
}

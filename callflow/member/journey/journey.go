package journey

import (
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

const (
	// joinTime bounds how long a new caller tries to get into the room's conference. If its node has just
	// died, or drains, the site needs a moment to notice, and to elect a leader.
	joinTime = 8 * time.Second
	// returnTime bounds the attempts to rejoin a lost conference. It outlasts a partition of 30 s.
	returnTime = 45 * time.Second
	// pause is between two attempts.
	pause = 200 * time.Millisecond
	// probeTime is how long an endpoint has to tell whether it talks to another node.
	probeTime = 500 * time.Millisecond
	// partitionTime is how long a live node of this site must be silent to count as partitioned from this one. A dead node is known to be
	// dead by then.
	partitionTime = 500 * time.Millisecond
)

var (
	errStillSilent = errors.New("the room is still assigned to the unresponsive node")
	errNoAudio     = errors.New("SIP or audio to the conference's node is lost, although the node answers RPC")
)

// Kind is the type of a Step.
type Kind uint8

const (
	Locate Kind = iota // ask where the room's conference runs, if not at Where: Located
	Ping               // ping the node of Where: Pinged
	Around             // find a path around the live but unreachable node of Where: Found
	Enter              // take the caller to Where: Failed, if it does not get in
	Wait               // until Due: Next
	Refuse             // the caller cannot join
	Leave              // another node has the caller
)

func (k Kind) String() string {
	return [...]string{"locate", "ask", "around", "enter", "wait", "refuse", "leave"}[k]
}

// Step is the next action of the join state machine.
type Step struct {
	Kind  Kind
	Where sites.Assignment
	Err   error // why the caller is refused
	// Slow is set if the caller should be told of a delay.
	Slow bool
}

// Failure classifies a failed attempt.
type Failure uint8

const (
	Transient Failure = iota // a retry may succeed
	Ended                    // that conference had ended; the next one may work
	Final                    // the caller is not let in
	Taken                    // another node has taken the call over
)

// Journey is one caller's join state machine.
type Journey struct {
	Here store.Place

	setback    intern.Value[setback]
	began      time.Time
	timedFrom  time.Time // the start of the timeout
	due        time.Time
	over       intern.Value[sites.Assignment] // the last one found to have ended
	where      sites.Assignment
	tries      int32
	returns    bool      // the caller has lost a conference
	around     bool      // there is no way around the node that is asked
	probed     bool      // see AwaitsFailover
	takeoverBy time.Time // likewise
}

// Begin starts a join, or a rejoin after a lost conference. An attempt is due at once.
func (j *Journey) Begin(now time.Time, returns bool) {
	j.returns, j.began, j.timedFrom, j.due, j.tries, j.over = returns, now, now, now, 0, intern.Value[sites.Assignment]{}
}

// Due returns the time of the next attempt.
func (j *Journey) Due() time.Time { return j.due }

// Over returns the last assignment whose conference was found to have ended, or zero.
func (j *Journey) Over() sites.Assignment { return j.over.Get() }

// Took returns the time since Begin.
func (j *Journey) Took(now time.Time) time.Duration { return now.Sub(j.began) }

// Next is the first step of an attempt, if one is due.
func (j *Journey) Next(now time.Time) Step {
	if now.Before(j.due) {
		return Step{Kind: Wait}
	}
	return Step{Kind: Locate, Where: j.Over()}
}

// Located handles the result of Locate. suspected is set if other callers have recently failed to reach that node.
func (j *Journey) Located(now time.Time, where sites.Assignment, suspected bool, err error) Step {
	j.where, j.around = where, false
	if err != nil {
		return j.Failed(now, Transient, err)
	}
	if suspected && where.Focus.Site != j.Here.Site {
		j.suspect(where.Focus, now)
	}
	switch s := j.setback.Get(); {
	case where.Focus == j.Here || where.Focus != s.from:
		return Step{Kind: Enter, Where: where}
	case s.times > maxReturns:
		return Step{Kind: Around, Where: where}
	}
	return Step{Kind: Ping, Where: where}
}

// Pinged handles the result of a Ping. lives is set if the node responds to others of its site.
func (j *Journey) Pinged(now time.Time, responds, lives bool) Step {
	switch {
	case responds:
		return Step{Kind: Enter, Where: j.where}
	case !j.around && lives && j.where.Focus.Site == j.Here.Site && now.Sub(j.setback.Get().first) >= partitionTime:
		return Step{Kind: Around, Where: j.where}
	}
	return j.Failed(now, Transient, errStillSilent)
}

// Found handles the result of Around. An error means that there is no path.
func (j *Journey) Found(now time.Time, around sites.Assignment, err error) Step {
	s := j.setback.Get()
	unheard := s.times > maxReturns
	switch {
	case err == nil:
		j.where = around
		return Step{Kind: Enter, Where: around}
	case unheard && min(now.Sub(s.first), now.Sub(s.heard)) > returnTime:
		return j.Failed(now, Final, fmt.Errorf("%w: %w", errNoAudio, err))
	case unheard:
		j.around = true
		return Step{Kind: Ping, Where: j.where}
	}
	return j.Failed(now, Transient, errStillSilent)
}

// Doubt describes a node that is cut off from its site, whose other nodes may take the caller's call over.
type Doubt struct {
	// TakeoverWithin is how long they may still need for that, or 0.
	TakeoverWithin time.Duration
	// Silent is set if the caller's RTP has stopped, so that they may have done it already.
	Silent bool
}

// AwaitsFailover handles the Enter of a new caller. The next node would not know its seat, and would ask for the code again. So it reports
// whether to Wait until the doubt is settled. The join's timeout then begins again.
//
// Each kind of doubt counts once, because a leader may come and go forever, and an endpoint that stays silent may still be here.
func (j *Journey) AwaitsFailover(now time.Time, d Doubt) bool {
	if j.takeoverBy.IsZero() && d.TakeoverWithin > 0 {
		j.takeoverBy = now.Add(d.TakeoverWithin)
	}
	switch {
	case j.returns:
		return false
	case d.TakeoverWithin > 0 && now.Before(j.takeoverBy):
		j.due = now.Add(pause)
	case d.Silent && !j.probed:
		j.probed, j.due = true, now.Add(probeTime)
	default:
		return false
	}
	j.timedFrom = now
	return true
}

// Failed handles a failed attempt.
func (j *Journey) Failed(now time.Time, f Failure, err error) Step {
	if f == Ended {
		j.over.Set(j.where)
	}
	switch {
	case f == Taken:
		return Step{Kind: Leave}
	case f == Final || now.Sub(j.timedFrom) > j.timeout(f):
		return Step{Kind: Refuse, Err: err}
	}
	j.tries++
	j.due = now.Add(pause)
	return Step{Kind: Wait, Err: err, Slow: j.returns && j.tries == 2}
}

// timeout returns how long to retry after a failure.
func (j *Journey) timeout(f Failure) time.Duration {
	switch {
	case j.returns:
		return returnTime
	case f == Ended:
		return 2 * joinTime
	}
	return joinTime
}

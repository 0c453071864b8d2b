package crowd

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd/signature"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// Caller is one simulated caller and its call.
type Caller struct {
	crowd *Crowd
	seat  Seat
	pair  signature.Pair
	room  *room
	id    int

	group        atomic.Int64  // in which it speaks
	since        atomic.Int64  // UNIX time in ns at which it had heard the room, or was heard in it; 0: not yet
	joined       chan struct{} // closed when it is in
	ended        chan struct{} // closed by over
	over         func()
	keys         atomic.Pointer[string] // digits to send
	hearsChannel atomic.Bool

	mu      sync.Mutex
	call    *caller.Call // once answered
	record  history.Call // without the following fields
	hearing spans
	quiet   []history.Span
	heard   time.Time // when the latest packet came, or when the call was answered
	looked  time.Time // when that was seen
	pressed time.Time // when its access code had been sent
	gaveUp  bool
	forGood bool // its *6 is no pause
	holds   bool
	resumed time.Time // when it last came back from hold
}

// ID returns the call's id in the history.
func (c *Caller) ID() int { return c.id }

// Ended is closed when the call has ended, whoever ended it, or when the crowd is closed.
func (c *Caller) Ended() <-chan struct{} { return c.ended }

// HangUp ends the call. For the caller it has ended when HangUp returns; the BYE is
// repeated until it is answered, or the crowd is closed.
func (c *Caller) HangUp() {
	c.mu.Lock()
	call := c.call
	c.mu.Unlock()
	if call == nil {
		return // Call has failed, and returns the error
	}
	c.crowd.hangUp(call)
	<-call.Done()
}

// await waits until the caller is in its room.
func (c *Caller) await(ctx context.Context) error {
	select {
	case <-c.joined:
		return nil
	case <-c.ended:
		c.mu.Lock()
		defer c.mu.Unlock()
		return fmt.Errorf("the call has ended: %s %s", c.record.End, c.record.Reason)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// in returns when the caller joined its room, or zero.
func (c *Caller) in() (at time.Time) {
	if since := c.since.Load(); since != 0 {
		at = time.Unix(0, since)
	}
	return at
}

func (c *Caller) hasLeft() bool {
	select {
	case <-c.ended:
		return true
	default:
		return false
	}
}

// answer begins the call.
func (c *Caller) answer(call *caller.Call, at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.call, c.heard, c.looked = call, at, at
	c.record.SIPCallID, c.record.Answered, c.record.Status = call.ID(), at, 200
}

// fail notes that there was no call.
func (c *Caller) fail(err error, cancelled bool) {
	defer c.over()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record.Ended, c.record.Reason = time.Now(), err.Error()
	var refused *caller.Refused
	switch {
	case errors.As(err, &refused):
		c.record.End, c.record.Status, c.record.Reason = "refused", refused.Status, refused.Reason
	case cancelled:
		c.record.End = "hung up"
	default:
		c.record.End = "lost"
	}
}

// TalkInPrivate notes that two callers hear one another alone from a time on.
func TalkInPrivate(a, b *Caller, from time.Time) {
	for _, pair := range [][2]*Caller{{a, b}, {b, a}} {
		pair[0].mu.Lock()
		pair[0].record.Private = history.Private{With: pair[1].id, From: from}
		pair[0].mu.Unlock()
	}
}

// TakePlace notes the caller's breakout room or language channel. An interpreter presses *6, because it has been muted.
func (c *Caller) TakePlace(p history.Placed) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hearsChannel.Store(p.Language != "" && !p.Interprets)
	c.record.Placed = p
	if p.Interprets {
		c.Press(muteKeys)
	}
}

// Press sends DTMF digits, which must be valid.
func (c *Caller) Press(keys string) { c.keys.Store(&keys) }

// Number returns the calling number.
func (c *Caller) Number() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.record.From
}

// keyed notes that the access code, or later *6, has been sent.
func (c *Caller) keyed(at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pressed.IsZero() {
		c.pressed = at
	} else if c.forGood {
		c.record.Muted = at
	}
}

// moved notes that the node wants audio elsewhere.
func (c *Caller) moved(at time.Time, to netip.Addr) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.record.Moves) < maxSpans {
		c.record.Moves, c.record.MovedTo = append(c.record.Moves, at), append(c.record.MovedTo, to.String())
	}
}

// silent notes that no packets came between two moments.
func (c *Caller) silent(from, to time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.quiet) < maxSpans {
		c.quiet = append(c.quiet, history.Span{From: from, To: to})
	}
}

// interrupted notes that there was a gap in the sound.
func (c *Caller) interrupted() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hearing.stop()
}

// mayHear reports whether another caller of the same room should be audible.
func (c *Caller) mayHear(other *Caller) bool {
	return other != c && (c.room.group || other.seat.Role != history.Listener && !other.hasLeft())
}

// hears records the callers heard in an interval: the allowed ones, and forbidden ones that have persisted.
func (c *Caller) hears(from, to time.Time, who []*Caller, accused []int, longer time.Time) {
	all, members := make([]heard, 0, len(who)+len(accused)), c.room.all()
	for _, id := range accused {
		all = append(all, heard{id, longer})
	}
	for _, other := range who {
		other.join(to) // it is in, whether it has heard somebody or not
		all = append(all, heard{other.id, c.unheard(other, from)})
	}
	c.mu.Lock()
	c.hearing.hear(to, all, func(id int) absence {
		if i := slices.IndexFunc(members, func(m *Caller) bool { return m.id == id }); i >= 0 {
			return members[i].absent(from)
		}
		return missing
	})
	c.mu.Unlock()
	if len(who) > 0 {
		c.join(from)
	}
}

// unheard returns since when a newly heard caller may have been audible: since its previous turn, if both had joined by then.
func (c *Caller) unheard(other *Caller, from time.Time) time.Time {
	_, _, before := other.turnAt(from)
	for _, in := range []time.Time{c.in(), other.in()} {
		if in.IsZero() {
			return from
		}
		if in.After(before) {
			before = in
		}
	}
	if before.Before(from) {
		return before
	}
	return from
}

// join notes that the caller is in its room.
func (c *Caller) join(at time.Time) {
	if c.since.Load() != 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.since.Load() == 0 && !c.pressed.IsZero() {
		c.record.Joined = at
		c.since.Store(at.UnixNano())
		close(c.joined)
	}
}

// A caller who neither hears nor is heard counts as joined some time after its access code. The time is longer if there are other callers,
// because it is then alone in a partitioned conference, or is missing audio.
const (
	alone  = 3 * time.Second
	unsure = 10 * time.Second
)

// wait looks whether there is still something to wait for. heard is when the latest packet
// came.
func (c *Caller) wait(heard time.Time) {
	now := time.Now()
	c.mu.Lock()
	c.heard, c.looked = heard, now
	pressed := c.pressed
	givesUp := !c.gaveUp && c.mediaTimedOut(now)
	c.gaveUp = c.gaveUp || givesUp
	call := c.call
	c.mu.Unlock()
	if waits := now.Sub(pressed); c.since.Load() == 0 && !pressed.IsZero() && waits >= alone && (waits >= unsure || !c.room.audible(c)) {
		c.join(pressed.Add(alone))
	}
	if givesUp {
		c.crowd.hangUp(call)
	}
}

// finish notes the end of the call.
func (c *Caller) finish(at time.Time) {
	defer c.over()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.quiet = c.silence(at)
	c.hearing.stop()
	reason, _ := c.call.Ended()
	why, released := strings.CutPrefix(reason, caller.Released)
	c.record.Ended = at
	switch {
	case c.gaveUp:
		c.record.End = "lost"
	case released:
		c.record.End, c.record.Reason = "released", strings.TrimPrefix(why, ", ")
	default:
		c.record.End = "hung up"
	}
}

// silence returns c.quiet plus any current silence. The time since the last poll is unknown, and does not count. mu is held.
func (c *Caller) silence(now time.Time) []history.Span {
	if c.looked.Sub(c.heard) < silentFrom || len(c.quiet) >= maxSpans {
		return c.quiet
	}
	return append(c.quiet[:len(c.quiet):len(c.quiet)], history.Span{From: c.heard.Add(frame), To: now})
}

// snapshot returns the caller's record of its call so far.
func (c *Caller) snapshot(now time.Time) history.Call {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.record
	r.Moves, r.MovedTo = slices.Clone(r.Moves), slices.Clone(r.MovedTo)
	r.Pauses, r.Sees = slices.Clone(r.Pauses), slices.Clone(r.Sees)
	r.Hears = c.hearing.all()
	r.Silent = append([]history.Span{}, c.quiet...)
	if c.call != nil && r.Ended.IsZero() {
		r.Silent = append([]history.Span{}, c.silence(now)...)
	}
	return r
}

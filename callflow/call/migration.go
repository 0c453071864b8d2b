package call

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// A call migrates when it continues at its site's standby site. No Raft group spans both, so the endpoint decides: see package standby.

// Migration is a checkpoint's record of the call's last move between sites, and of its next. Its JSON is the format between nodes.
type Migration struct {
	From string `json:"From"` // a site
	Term uint64 `json:"Term"` // counts the moves
	// Earlier are the sites that it has left before. One of them may return while the next is down.
	Earlier []string `json:"Earlier,omitempty"`
	// Standby is the site that may have a copy. There is none while the call is fenced, because that site must not learn the new CSeq.
	Standby string `json:"Standby,omitempty"`

	// The following fields are set until the endpoint has accepted.

	// LastAlive is the old site's last sign of life, by the new site's clocks.
	LastAlive time.Time `json:"LastAlive,omitzero"`
	// Stale is set if the old site was alive after the checkpoint had been copied.
	Stale bool `json:"Stale,omitempty"`
	// PassesFence is set if the old site may have fenced the call, and has then been seen to stop serving SIP.
	PassesFence bool `json:"PassesFence,omitempty"`
	// WithAddress is set if the call's service address has followed it.
	WithAddress bool `json:"WithAddress,omitempty"`
	// Offered is how long the old site waits for the result. It is 0 unless that site has asked for the move.
	Offered time.Duration `json:"Offered,omitempty"`
}

func (m Migration) pending() bool { return !m.LastAlive.IsZero() }

// Migrated returns the checkpoint from which another site takes the call over. It sets m.Term and m.Earlier.
func (cp *Checkpoint) Migrated(m Migration) ([]byte, error) {
	var fields map[string]json.RawMessage
	err := cp.Decode(&fields)
	if err != nil {
		return nil, err
	}
	last := cp.Migration
	m.Term, m.Earlier = last.Term+1, slices.Clone(last.Earlier)
	if last.From != "" && !slices.Contains(m.Earlier, last.From) {
		m.Earlier = append(m.Earlier, last.From)
	}
	if fields["Migration"], err = json.Marshal(m); err != nil {
		return nil, err
	}
	text, err := json.Marshal(fields)
	if err != nil || len(text) <= maxCheckpoint {
		return text, err
	}
	return compress(text)
}

// Adopter is a node's part in taking over the calls of other sites; a standby.Adopter.
type Adopter interface {
	Hangups
	// Attempt notes that a takeover begins. Call done once, and before the call does anything as this site's.
	Attempt(store.CallID, Migration) (done func(moved bool))
	// Alive reports whether a site has just been heard.
	Alive(site string) bool
	// Expects reports whether a site has just fallen silent, so that its calls may be about to come.
	Expects() bool
	// StandIn returns the site that has taken a site over, or "" if that has been heard since.
	StandIn(site string) string
	// FindRoom returns a reachable site that has a conference of the room, or "".
	FindRoom(context.Context, store.RoomID) (site string)
}

const (
	// termLeap exceeds the failovers that a stay may have had at its old site since the copy.
	termLeap = 1 << 10
	// maxRefusals is how often an endpoint may refuse the CSeq of a takeover before the call counts as fenced by its old site.
	maxRefusals = 3
	// addressTime is how long a call at a service address that has followed it is tried, even if its old site is back.
	addressTime = 15 * time.Second
)

// outranked reports whether the error of a re-INVITE means that the endpoint has seen a higher CSeq (RFC 3261 section 12.2.2).
func outranked(err error) bool {
	refused, is := errors.AsType[*signaling.StatusError](err)
	return is && refused.Status == 500
}

// migrate is run for another site's call. That site may be alive, so a call that is not reached is left as it is: without a BYE, a
// settlement or a record.
func (t *takeover) migrate() (result outcome) {
	c, f, m := t.call, &t.call.Failover, t.saved.Migration
	done := c.Node.Replication.Adopter.Attempt(c.Row.ID, m)
	if m.PassesFence {
		t.saved.Dialog.LocalCSeq += 2 * signaling.FenceLeap
	}
	withdrew, err := t.reachUnless(t.mustWithdraw)
	// An endpoint that has accepted just as its old site returned is this site's.
	if err == nil && !f.Superseded.IsSet() && f.custody().Confirm(c.Row.ID) {
		done(true)
		c.Node.Replication.Adopter.Accepted(t.saved.Dialog)
		c.Log().Info("failover: call taken over from another site", "of", t.saved.Call.Node.Node, "took", c.Now().Sub(t.began))
		f.site.arrived(t.saved)
		t.reached()
		return moved
	}
	if !f.Superseded.IsSet() && !c.Stopping.IsSet() {
		f.discard()
		if !withdrew && !outranked(err) {
			result = lost
		}
		if !withdrew && m.Offered == 0 && t.hasHungUp(err) {
			c.Emit(EndedAtLostSite{})
		}
		c.Log().Info("call is left to its site", "of", t.saved.Call.Node.Node, "error", err)
	}
	f.vanish("its takeover has been left to another node")
	done(false)
	return result
}

func (t *takeover) mustWithdraw() bool {
	m, took := t.saved.Migration, t.call.Now().Sub(t.began)
	switch {
	case t.saved.Dialog.Network == signaling.Internal: // both ends must move, and they do so at once
		return false
	case m.Offered > 0:
		return t.call.Now().Sub(m.LastAlive) > m.Offered
	}
	return t.call.Node.Replication.Adopter.Alive(m.From) && (!m.WithAddress || took > addressTime)
}

// reachUnless is reach, until a condition holds.
func (t *takeover) reachUnless(condition func() bool) (withdrew bool, err error) {
	if condition() {
		return true, errNoRoute
	}
	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	watcher.Go(func() {
		t.waitIn(ctx, t.began.Add(2*RecoveryTimeout), condition)
		if ctx.Err() == nil && condition() {
			t.call.Failover.Withdrawn.Set()
		}
	})
	err = contain.Do("failover", t.call.Node.Logger, t.reach)
	cancel()
	watcher.Wait()
	return t.call.Failover.Withdrawn.IsSet(), err
}

// reachUnlessMigrated is reach for a call of this site, which may have been lost for long enough for its standby site to take it.
func (t *takeover) reachUnlessMigrated() (migrated bool, err error) {
	site := &t.call.Failover.site
	if site.standby() == nil {
		return false, contain.Do("failover", t.call.Node.Logger, t.reach)
	}
	t.wait(t.began.Add(ownerTime), func() bool { return !site.outcome().Pending })
	migrated, err = t.reachUnless(func() bool { return site.outcome().Moved })
	there := site.outcome()
	site.attempt = there.Attempt
	return migrated || there.Lapse != 0 && outranked(err), err
}

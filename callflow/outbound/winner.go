package outbound

import (
	"cmp"

	"github.com/conclave-voice/conclave/store"
)

// nobody is the winner of a fork that takes no answer any more.
const nobody store.CallID = "nobody"

// ClaimBy makes the call to a SIP user depend on a claim. It runs at this node when a phone or a picker answers, and the answer is
// refused unless it returns true. The call follows no redirect. waiting is the Claimable call.
func (in *Invitation) ClaimBy(waiting store.CallID, claim func() bool) {
	in.forked.waiting, in.forked.claim = waiting, claim
}

// reportedIn returns the fork that a report is for, or nil. The lock is held.
func (all *forks) reportedIn(r Rung) *fork { return all.byCall[cmp.Or(r.Picks, r.Call)] }

// claims reports whether an answer has the claim that its fork needs.
func (all *forks) claims(r Rung) bool {
	all.mu.Lock()
	f := all.reportedIn(r)
	needed := f != nil && f.claim != nil && f.winner == ""
	all.mu.Unlock()
	if !needed {
		return true
	}
	f.claiming.Lock() // after a stall, the repetitions of a report arrive together
	defer f.claiming.Unlock()
	if f.claimant == "" && f.claim() {
		f.claimant = r.Call
	}
	return f.claimant == r.Call
}

// conclude returns the outcome of a fork that has stopped waiting. An answer may have been granted in that very moment. Its call
// reaches the caller all the same, so nobody else may be called instead.
func (d *Dialer) conclude(f *fork, ending store.Ending) store.Ending {
	if d.forks.giveUp(f) {
		return ending
	}
	timeout := d.node.Clock.NewTimer(JoinTimeout)
	defer timeout.Stop()
	select {
	case <-f.concluded.Done():
		return f.outcome
	case <-timeout.Chan():
		return ending
	}
}

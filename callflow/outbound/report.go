package outbound

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
)

// reportPause is between two attempts to report an answer.
const reportPause = 200 * time.Millisecond

// errOrphaned means that an answered call goes on without its fork.
var errOrphaned = errors.New("the node of the fork is lost")

// sendReport sends a report to the fork at another node. The answer of a transfer's target is not repeated, because the bridge's next
// focus would call the target again. waits is as in forkedCall.refusal.
//
// A picker does need the consent of a fork at another site. That fork outlives a partition and waits only for its own calls, so after
// the repair it would send the caller to the mailbox while the picker waits.
func (d *Dialer) sendReport(to store.Place, r Ringing, report Rung, waits func() bool) (wanted bool, err error) {
	switch {
	case !report.Answered:
		return d.sendOnce(to, report, rpcTimeout)
	case r.Transfer && (report.Picks == "" || to.Site == d.node.Place.Site):
		if wanted, err = d.sendOnce(to, report, rpcTimeout/2); err != nil {
			err = errOrphaned // the bridge decides instead: it takes one target
		}
		return wanted, err
	}
	return d.sendAnswer(to, r, report, waits)
}

func (d *Dialer) sendOnce(to store.Place, report Rung, timeout time.Duration) (wanted bool, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return d.config.Ringers.Rung(ctx, to, report)
}

// sendAnswer repeats the report of an answer for as long as the fork waits for a silent node or site.
func (d *Dialer) sendAnswer(to store.Place, r Ringing, report Rung, waits func() bool) (wanted bool, err error) {
	began, timeout, parted := time.Now(), call.StallGrace, false // in real time, like the timeouts of RPCs
	if r.Waiting != "" {
		timeout = claimTimeout
	}
	for first, end := true, began.Add(call.StallGrace); time.Now().Before(end); first = false {
		wanted, err = d.sendOnce(to, report, min(timeout, time.Until(end)))
		// The fork may have given up, or have granted a claim that has expired since. The activity board may be behind.
		claimed := parted && err == nil && d.claimAt(to, r)
		if claimed && !wanted {
			return false, errOrphaned
		}
		// A node that has stalled refuses while its waiting caller rejoins, or is at another node.
		node, queued := d.node.Activity.NodeOf(r.Waiting)
		if err == nil && (wanted || !queued || first && node == to) {
			return wanted, nil
		}
		if r.Waiting != "" && d.claimElsewhere(to, r) {
			return false, errOrphaned
		}
		silent := d.config.Silent.Excuses(to.Site, time.Since(began))
		if queued && node == to && err != nil && time.Since(began) > call.StallGrace-2*claimTimeout {
			silent = time.Since(began) < call.PartitionGrace // its node stalls, and nobody has taken the caller over
		}
		// The caller may follow its place in the queue seconds later, as with a service address.
		failsOver := queued && node != to && time.Since(began) < call.PartitionGrace
		if waits != nil && (silent || failsOver) {
			if !waits() {
				break
			}
			parted, end = parted || silent, time.Now().Add(call.StallGrace)
		}
		time.Sleep(reportPause)
	}
	return false, err
}

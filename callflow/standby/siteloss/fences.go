package siteloss

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
)

const (
	// WatchInterval is the time between two rounds of probes.
	WatchInterval = 2 * time.Second
	// searchTime is how long an endpoint may take to show a fence. It outlasts the takeover that comes first.
	searchTime = ownership.RecoveryTimeout + 20*time.Second
	// RecopyTime is how long a site that is heard again may take to send new copies of its fenced calls.
	RecopyTime = 5 * time.Second
)

// FenceWatch tells the death of a site from a partition when only its endpoints still hear both sites.
//
// Some calls of the site renew their fences, with a CSeq that grows with the time since the last contact ([ownership.Lease]). The
// standby site probes those endpoints with a CSeq that grows as fast, but lags behind. While the site lives, they refuse each probe, which
// changes nothing for them. Once it is dead, the probes catch up. The majority of the endpoints decides,
// because a single one may refuse for good: a failover within the site has raised its CSeq, or it answers each probe with 500.
type FenceWatch[Call comparable] struct {
	// Silent is when the site was last heard.
	Silent time.Time

	calls map[Call]fence
	// returned and heard are the first and the last sign of life since Silent, or zero.
	returned, heard time.Time
}

type fence struct {
	added time.Time
	// refusals counts the probes that the endpoint has refused, up to shown.
	refusals int
}

// The first probe is harmless, and finds the endpoints that check the CSeq. The second stays just below the fence, because a takeover by
// either site also raises the CSeq. Only after both refusals does an accepted probe prove anything.
const shown, belowFence = 2, 256

// FenceProbe is the CSeq of a probe: Offset from that of an ordinary probe or, with AtFence, from the fence.
type FenceProbe struct {
	AtFence bool
	Offset  int
}

// Add watches a call that renews its fence.
func (w *FenceWatch[Call]) Add(c Call, now time.Time) {
	if w.calls == nil {
		w.calls = map[Call]fence{}
	}
	w.calls[c] = fence{added: now}
}

// Remove is for a call that has moved to the standby site.
func (w *FenceWatch[Call]) Remove(c Call) { delete(w.calls, c) }

// Hear takes the site's last sign of life, and reports whether it has returned. The watch goes on until the fenced calls have been
// copied again, because the site may die before that.
func (w *FenceWatch[Call]) Hear(at time.Time) (returned bool) {
	if at.After(w.Silent) && at.After(w.heard) {
		w.returned, w.heard = cmp.Or(w.returned, at), at
	}
	return !w.returned.IsZero()
}

// Paused reports whether probes must wait. A site that has returned renews nothing until it has fenced its calls again.
func (w *FenceWatch[Call]) Paused(now time.Time, t Timing) bool {
	return now.Sub(w.heard) < max(ownership.LeaseLead, t.Takeover())
}

// Watching reports whether an endpoint can still testify, and is needed to.
func (w *FenceWatch[Call]) Watching(now time.Time) bool {
	return len(w.calls) > 0 && now.Sub(w.Silent) < ownership.LeaseTime-time.Minute && w.heard.Sub(w.returned) < RecopyTime
}

// Probe returns a call's next probe. Each has a new CSeq, because some endpoints refuse a repeated one.
func (w *FenceWatch[Call]) Probe(c Call, now time.Time) (_ FenceProbe, watched bool) {
	f, watched := w.calls[c]
	switch searched := int(ownership.Lease(now.Sub(f.added))); f.refusals {
	case 0:
		return FenceProbe{Offset: searched}, watched
	case 1:
		return FenceProbe{AtFence: true, Offset: searched - belowFence}, true
	}
	return FenceProbe{AtFence: true, Offset: int(ownership.Lease(now.Sub(w.Silent)))}, true
}

// Lost takes the responses to a round of probes.
func (w *FenceWatch[Call]) Lost(responses map[Call]ownership.Response, now time.Time) (_ Loss, lost bool) {
	var held, expired int
	for c, f := range w.calls {
		switch r := responses[c]; {
		case r == ownership.Outranked:
			held++
			w.calls[c] = fence{f.added, min(f.refusals+1, shown)}
		case r == ownership.Accepted && f.refusals == shown:
			expired++
		case r == ownership.NoSuchCall, f.refusals < shown && (r != ownership.NoResponse || now.Sub(f.added) > searchTime):
			delete(w.calls, c)
		}
	}
	loss := Loss{LastAlive: now.Add(-ownership.LeaseLead), Stale: true, PassesFence: true}
	if loss.LastAlive.Before(w.Silent) {
		loss.LastAlive = w.Silent
	}
	return loss, expired > held
}

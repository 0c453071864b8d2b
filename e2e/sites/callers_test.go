package sites

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// participant is a caller with a unique tone.
type participant struct {
	*caller.Call
	tone int
}

// call dials a node from its site, and enters the code.
func (w *world) call(at string) participant {
	w.Helper()
	return w.callRoom(at, code)
}

func (w *world) callRoom(at, code string) participant {
	w.Helper()
	hz := int(tone.Caller(w.callers % tones))
	w.callers++
	c, err := w.dial(at, code, hz)
	w.must(err)
	w.stays++
	return c
}

// tones is the number of tones that phones detect, and so of distinguishable callers.
const tones = 9

// dial calls with a tone. It does not count the stay.
func (w *world) dial(at, code string, hz int) (participant, error) {
	p, err := w.Node(at)
	if err != nil {
		return participant{}, err
	}
	phone, err := w.Phone(p.Site)
	if err != nil {
		return participant{}, err
	}
	c, err := phone.Call(w.ctx, caller.Dial{To: p.At(lab.SIPPort), Number: number, From: at, Keys: code + "#", Tone: hz})
	return participant{c, hz}, err
}

// hear waits until each hears all the others.
func (w *world) hear(all ...participant) {
	w.Helper()
	w.heard(all, all...)
}

// heard waits until each of the first hears all the others.
func (w *world) heard(by []participant, others ...participant) {
	w.Helper()
	w.each(by, others, func(ctx context.Context, a, b participant) error { return a.AwaitTone(ctx, b.tone, steady) })
}

// deaf waits until none of the first hears any of the others.
func (w *world) deaf(those, others []participant) {
	w.Helper()
	w.each(those, others, func(ctx context.Context, a, b participant) error { return a.AwaitNoTone(ctx, b.tone, steady) })
}

// each waits for all pairs of different callers at once.
func (w *world) each(those, others []participant, await func(ctx context.Context, a, b participant) error) {
	w.Helper()
	within, cancel := context.WithTimeout(w.ctx, waitTimeout)
	defer cancel()
	pairs, ctx := errgroup.WithContext(within)
	for _, a := range those {
		for _, b := range others {
			if a.tone != b.tone {
				pairs.Go(func() error { return await(ctx, a, b) })
			}
		}
	}
	w.must(pairs.Wait())
}

// pause is the longest time after a fault in which one of two did not hear the other.
func (w *world) pause(fault time.Time, a, b participant) (longest time.Duration) {
	w.Helper()
	for a, b := range map[participant]participant{a: b, b: a} {
		heard := fault
		for _, s := range a.Timeline().Heard {
			if s.Tone == b.tone && s.To.After(heard) {
				longest = max(longest, s.From.Sub(heard))
				heard = s.To
			}
		}
	}
	return longest
}

// heardAgain returns when both heard each other again after a fault: the first window of a tone that began after it, because an
// uninterrupted tone has none. Announcements mask tones, so the true time may be earlier.
func (w *world) heardAgain(fault time.Time, a, b participant) time.Duration {
	w.Helper()
	var last time.Time
	for a, b := range map[participant]participant{a: b, b: a} {
		for _, s := range a.Timeline().Heard {
			if s.Tone == b.tone && s.From.After(fault.Add(200*time.Millisecond)) {
				if s.From.After(last) {
					last = s.From
				}
				break
			}
		}
	}
	return last.Sub(fault)
}

// hangUp ends calls.
func (w *world) hangUp(all ...participant) {
	w.Helper()
	for _, c := range all {
		w.must(c.HangUp(w.ctx))
	}
}

// abandon ends calls whose node may know nothing of them any more.
func (w *world) abandon(all ...participant) {
	for _, c := range all {
		within, cancel := context.WithTimeout(w.ctx, 2*time.Second)
		_ = c.HangUp(within) // failure is expected
		cancel()
	}
}

// stillConnected checks that the calls have not ended.
func (w *world) stillConnected(all ...participant) {
	w.Helper()
	for _, c := range all {
		if reason, ended := c.Ended(); ended {
			w.Fatalf("the call of %d Hz has ended: %s\n%s", c.tone, reason, c.Timeline())
		}
	}
}

// reunited waits until the callers of beta are with the one at home, after an outage that has just ended. On a slow machine that may
// have been a long one, after which only new callers go home.
func (w *world) reunited(outage time.Time, home participant, remoteCallers ...participant) {
	w.Helper()
	ended := time.Now()
	if ended.Sub(outage) > 30*time.Second {
		w.hangUp(w.homeAgain("beta-1", home, remoteCallers[0]))
		return
	}
	w.heard([]participant{home}, remoteCallers...)
	w.heard(remoteCallers, home)
	w.took("a short outage has ended: its callers are together again", time.Since(ended)-2*steady)
	w.wantKinds("main at alpha")
}

// homeAgain calls a node until the caller joins the main conference instead of the local one. The link is trusted again only after it has
// been up for a while.
func (w *world) homeAgain(at string, home, remote participant) participant {
	w.Helper()
	for healed := time.Now(); ; {
		fresh, called := w.call(at), time.Now()
		w.until("the new caller is in one of the conferences", func() bool { // only then does it have a stay
			heard := fresh.Timeline()
			return heard.Share(home.tone, called, time.Now()) > 0 || heard.Share(remote.tone, called, time.Now()) > 0
		})
		within, cancel := context.WithTimeout(w.ctx, 5*time.Second)
		err := fresh.AwaitTone(within, home.tone, steady)
		cancel()
		if err == nil && fresh.Timeline().Share(remote.tone, time.Now().Add(-steady), time.Now()) == 0 {
			w.took("healed: a new caller is at home again", time.Since(healed))
			return fresh
		}
		if time.Since(healed) > 3*waitTimeout {
			w.Fatal("new callers still hear the local conference, or not the main one")
		}
		w.hangUp(fresh)
		w.callers-- // its tone is free
	}
}

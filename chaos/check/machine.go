package check

import (
	"slices"
	"time"
)

const (
	// maxMachineStall is the longest stall of an overloaded machine. Longer gaps have another cause.
	maxMachineStall = 400 * time.Millisecond
	// recovers is how long audio may stay bad after a stall of the machine: packets are late or lost, and listeners need time to detect
	// signatures again.
	recovers = 250 * time.Millisecond
)

// busy returns the stalls of the test machine, during which audio cannot be judged. The runner notes some; others show at all callers at
// once.
func (w *world) busy() spans {
	var all []span
	for _, s := range w.Stood {
		all = append(all, span{s.From, w.until(s.To).Add(recovers)})
	}
	for _, t := range w.allSilent() {
		all = append(all, span{t, t.Add(maxMachineStall + recovers)})
	}
	return newSpans(all, 0)
}

// allSilent returns the moments at which most callers briefly had no audio, although their conferences have different foci, and so share
// only the machine.
func (w *world) allSilent() (moments []time.Time) {
	type change struct {
		at     time.Time
		call   *call
		silent int
		joined int
	}
	var changes []change
	for _, c := range w.calls {
		if c.joined.length() <= 0 {
			continue
		}
		changes = append(changes, change{c.joined.from, c, 0, 1}, change{c.joined.to, c, 0, -1})
		for _, s := range c.silent.both(spans{c.joined}) {
			if s.length() < maxMachineStall {
				changes = append(changes, change{s.from, c, 1, 0}, change{s.to, c, -1, 0})
			}
		}
	}
	slices.SortFunc(changes, func(a, b change) int { return a.at.Compare(b.at) })
	joined, silent := 0, map[*call]bool{}
	for _, c := range changes {
		joined += c.joined
		switch c.silent {
		case 1:
			silent[c.call] = true
		case -1:
			delete(silent, c.call)
		}
		if c.silent == 1 && 3*len(silent) >= 2*joined && w.hosts(silent, c.at) > 1 {
			moments = append(moments, c.at)
		}
	}
	return moments
}

// hosts is how many nodes host the conferences of calls at a time.
func (w *world) hosts(calls map[*call]bool, at time.Time) int {
	nodes := map[string]bool{}
	for c := range calls {
		for _, t := range w.hosted[c.room] {
			if t.alive.has(at) && c.in(t, span{at, at.Add(1)}) {
				nodes[t.Node] = true
			}
		}
	}
	return len(nodes)
}

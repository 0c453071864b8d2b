package registrar

import (
	"slices"
	"time"
)

// The binding of a mobile app lasts for days, and a sleeping app is woken by any binding that it has left behind. So the end of one
// must be remembered for as long, and must reach the other sites.

func (b *Binding) isKept(now time.Time) bool {
	return now.Sub(b.Changed) <= keepTime || now.Before(b.Keep)
}

// IsStale reports whether the address of an app may be a stranger's by now, who must get none of its calls or messages.
func (s *Service) IsStale(b Binding) bool {
	const drift = time.Minute // between the wall clock and the connection's
	age := s.node.Clock.Since(b.Changed)
	return b.Push != nil && age > keepTime && (len(b.Path) > 0 || s.Endpoint.Connection(b.Flow).Age() < age-drift)
}

// prune forgets old bindings in any order. Those of removed users go as early as a desk phone's.
func (t *Table) prune(now time.Time) {
	if now.Sub(t.pruned).Abs() < pruneInterval {
		return
	}
	t.pruned = now
	for _, l := range t.log {
		old := !l.obsolete() && now.Sub(l.entry.Changed) > keepTime
		if old && (!l.entry.isKept(now) || t.IsRemoved != nil && t.IsRemoved(l.entry.User)) {
			t.remove(l.entry)
		}
	}
	t.log = slices.DeleteFunc(t.log, logged.obsolete)
}

// displacedBy returns removals for an app's bindings under other keys, as after it has turned push off or was installed again.
func (t *Table) displacedBy(b *Binding, now time.Time) (removed []Binding) {
	for _, e := range t.users[b.User] {
		if e.Push == nil && b.Push == nil || !now.Before(e.Until) {
			continue
		}
		if otherFlow := b.Instance != "" && b.Instance == e.Instance; !otherFlow && e.key() != b.key() && e.SamePhone(b) {
			old := e.Binding
			old.Until = time.Time{}
			removed = append(removed, old)
		}
	}
	return removed
}

// WithRemovedApps is Of, and the removed bindings of mobile apps.
func (t *Table) WithRemovedApps(user string, now time.Time) []Binding {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := t.of(nil, user, now)
	for _, e := range t.users[user] {
		if e.isRemovedApp() {
			all = append(all, e.Binding)
		}
	}
	return all
}

func (b *Binding) isRemovedApp() bool { return b.Until.IsZero() && !b.Keep.IsZero() && !b.Adopted }

// applyRemovals takes the results of WithRemovedApps from all sites, and returns the bindings that are left.
func (t *Table) applyRemovals(all []Binding, now time.Time) []Binding {
	for {
		i := slices.IndexFunc(all, func(b Binding) bool { return b.isRemovedApp() })
		if i < 0 {
			return all
		}
		removal := all[i]
		t.Learn([]Binding{removal}, now)
		all = slices.DeleteFunc(all, func(b Binding) bool { return b.key() == removal.key() && !b.Changed.After(removal.Changed) })
	}
}

// RemoveApp removes the binding of a mobile app at any site, unless that has registered since.
func (t *Table) RemoveApp(b Binding, now time.Time) {
	b.Changed, b.Until, b.Adopted = b.Changed.Add(time.Nanosecond), time.Time{}, false
	t.Learn([]Binding{b}, now)
}

// Apps returns those bindings of mobile apps that match. The table is locked while matches runs.
func (t *Table) Apps(matches func(*Binding) bool) (found []Binding) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.log {
		if e := l.entry; !l.obsolete() && e.Push != nil && matches(&e.Binding) {
			found = append(found, e.Binding)
		}
	}
	return found
}

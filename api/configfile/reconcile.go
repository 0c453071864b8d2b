package configfile

import (
	"cmp"
	"errors"
	"maps"
	"slices"
)

// maxRounds bounds the attempts of an entry. A round resolves all references that lead forward in the order of the kinds.
const maxRounds = 6

// reconcile makes the stage agree with a plan. An entry may need one that comes later, or a name that a removal frees. So refused entries
// are tried again while others succeed. The refusals that remain become the session's errors.
func (s *session) reconcile(p plan, removals []*entry) error {
	if err := s.freeExtensions(p); err != nil {
		return err
	}
	var entries []*entry
	for _, k := range s.kinds {
		entries = append(entries, p.entries[k]...)
		if k.key == applicationsKey { // all numbers must exist before a group may take one for an outside number
			entries = append(entries, p.entries[s.kinds.find(numbersKey, inCustomer)]...)
		}
	}
	for round, made := 0, -1; round < maxRounds && s.requests > made; round++ {
		made = s.requests
		if err := s.round(entries, removals); err != nil {
			return err
		}
	}
	s.reportFailures(slices.Concat(entries, removals))
	return nil
}

// round makes one attempt at all that is not done. It returns only errors that no entry is at fault for.
func (s *session) round(entries, removals []*entry) (fatal error) {
	attempt := func(e *entry, step func(*entry) error) (done bool) {
		if fatal = cmp.Or(fatal, s.ctx.Err()); fatal != nil || e.customer != nil && e.customer.object == nil {
			return false
		}
		e.failure = step(e)
		if !isRefusal(e.failure) {
			fatal = e.failure
		}
		return e.failure == nil
	}
	for _, e := range entries {
		e.saved = e.saved || attempt(e, s.save)
	}
	for _, e := range entries {
		e.written = e.written || e.saved && attempt(e, s.writeExtras)
	}
	for _, e := range removals {
		e.saved = e.saved || attempt(e, s.removeUnlisted)
	}
	return fatal
}

// isRefusal reports whether an entry is at fault for an error.
func isRefusal(err error) bool {
	return errors.As(err, new(*refusal)) || errors.As(err, new(*unknownName))
}

func (s *session) removeUnlisted(e *entry) error {
	err := s.remove(e)
	if !isRefusal(err) {
		return err
	}
	if e.kind.key == groupsKey { // menus that lead to each other can go once they lead nowhere
		e.wanted = maps.Clone(e.object.values)
		if err := s.edit(e, e.useInterim()); err != nil {
			return err
		}
	}
	return &refusal{message: "the file lacks it, but it cannot be removed: " + err.Error()}
}

// freeExtensions takes the extensions away that go to another user or group, so that two can swap theirs.
func (s *session) freeExtensions(p plan) error {
	const key = "extension"
	entries := slices.Concat(p.entries[s.kinds.find(usersKey, inCustomer)], p.entries[s.kinds.find(groupsKey, inCustomer)])
	wantedBy := map[[2]string]*entry{}
	for _, e := range entries {
		wantedBy[[2]string{e.customerName(), e.given.text(key)}] = e
	}
	for _, e := range entries {
		if e.object == nil {
			continue
		}
		if old := e.object.values.text(key); old != "" && old != e.given.text(key) && wantedBy[[2]string{e.customerName(), old}] != nil {
			e.wanted = values{key: ""}
			if err := s.edit(e, []*field{e.kind.field(key)}); err != nil && !isRefusal(err) { // save is refused again, and reports it
				return err
			}
		}
	}
	return nil
}

package configfile

import (
	"slices"
)

// identity tells an object from all others, except in kinds that repeat.
type identity struct {
	kind *kind
	// customer is a name, because a new customer has no id yet. It is empty in a global kind.
	customer, name string
}

func identityOf(k *kind, customer string, v values) identity {
	if k.global {
		customer = ""
	}
	return identity{k, customer, k.nameOf(v)}
}

func (e *entry) customerName() string {
	if e.customer == nil {
		return ""
	}
	return e.customer.given.text("name")
}

// match pairs the entries with the stage's objects. An entry that cannot be saved gets an error, and leaves the plan.
func (s *session) match(p plan) {
	objects := map[identity][]*object{}
	for _, o := range s.state.all {
		if s.covers(o.customer) || o.kind.global {
			id := identityOf(o.kind, s.describe(o).Customer, o.values)
			objects[id] = append(objects[id], o)
		}
	}
	for _, k := range s.kinds {
		entries := map[identity][]*entry{}
		p.entries[k] = slices.DeleteFunc(p.entries[k], func(e *entry) bool {
			e.object, e.failure, e.saved, e.written = nil, nil, false, false
			id := identityOf(k, e.customerName(), e.given)
			if !s.may(k.list) || !s.isDistinct(e, entries[id], objects[id]) {
				return true
			}
			entries[id] = append(entries[id], e)
			return false
		})
		for id, namesakes := range entries {
			s.pair(namesakes, objects[id])
		}
	}
}

// maxNamesakes bounds the entries with one identity, because each is compared with each object.
const maxNamesakes = 200

// isDistinct reports an error if an earlier entry, or another customer, has an entry's identity.
func (s *session) isDistinct(e *entry, earlier []*entry, objects []*object) bool {
	switch {
	case len(earlier) > 0 && (!e.kind.repeats || len(earlier) >= maxNamesakes):
		s.fail(e.at, "%s is already in %s:%d; leave one out, or give it another name", e, earlier[0].at.File, earlier[0].at.Line)
		return false
	case len(earlier) > 0:
		s.warn(e.at, "%s is also in %s:%d, so there are several", e, earlier[0].at.File, earlier[0].at.Line)
	case len(objects) > 0 && (s.describe(objects[0]).Customer != e.customerName() || !s.covers(objects[0].customer)):
		owner := "another customer"
		if objects[0].customer == "" {
			owner = "the cluster"
		}
		s.fail(e.at, "%s belongs to %s; choose another %s, or first move it with its edit command", e, owner, e.kind.identity[0])
		return false
	}
	return true
}

// pair assigns the objects with one identity to their entries. Those that need no change come first, so that the entries of namesakes can
// be moved or deleted. The others are paired in their order.
func (s *session) pair(entries []*entry, objects []*object) {
	if len(objects) > 1 || len(entries) > 1 {
		for _, e := range entries {
			if i := slices.IndexFunc(objects, func(o *object) bool { return !o.expired && s.describes(e, o) }); i >= 0 {
				e.object, objects = objects[i], slices.Concat(objects[:i], objects[i+1:])
			}
		}
	}
	for _, e := range entries {
		if e.object == nil && len(objects) > 0 {
			e.object, objects = objects[0], objects[1:]
		}
	}
}

func (s *session) describes(e *entry, o *object) bool {
	trial := *e
	trial.object = o
	return s.want(&trial) == nil && len(s.differences(&trial)) == 0
}

// unlisted returns the objects that the files' lists lack, in the order in which they can be removed. Customers are never among them.
func (s *session) unlisted(p plan) (extra []*entry) {
	seen := map[*object]bool{}
	for _, entries := range p.entries {
		for _, e := range entries {
			seen[e.object] = true
		}
	}
	for _, l := range p.lists {
		if l.kind.remove == "" || l.customer != nil && l.customer.object == nil {
			continue
		}
		in := entry{kind: l.kind, customer: l.customer, at: l.at}
		for _, o := range s.state.sections[section{l.kind.key, in.customerID()}] {
			if !seen[o] && !o.expired {
				seen[o], in.object, in.given = true, o, o.values
				extra = append(extra, new(in))
			}
		}
	}
	slices.SortStableFunc(extra, func(a, b *entry) int { return slices.Index(s.kinds, b.kind) - slices.Index(s.kinds, a.kind) })
	return extra
}

package configfile

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/v1"
)

// The values of v1.ConfigurationChange.Action.
const added, changed, removed = "add", "change", "remove"

// count adds a change to a report's totals.
func count(r *v1.ConfigurationReport, action string) {
	*map[string]*int{added: &r.Added, changed: &r.Changed, removed: &r.Removed}[action]++
}

// address identifies an object in two states of one stage.
type address struct {
	section
	id string
}

func addressOf(o *object) address {
	if o.kind.repeats {
		return address{section{o.kind.key, o.customer}, o.id}
	}
	return address{section{o.kind.key, o.customer}, o.label}
}

// compare reports the differences between an earlier state and the present one. They include what a change does to other objects.
func (s *session) compare(before *state, p plan) {
	old, entries := map[address]*object{}, map[address]*entry{}
	for _, o := range before.all {
		old[addressOf(o)] = o
	}
	for _, k := range s.kinds {
		for _, e := range p.entries[k] {
			entries[addressOf(e.object)] = e
			if e.replaced != nil && old[addressOf(e.object)] == nil {
				old[addressOf(e.object)], old[addressOf(e.replaced)] = e.replaced, nil
			}
			if e.generated != "" {
				s.report.Secrets = append(s.report.Secrets, v1.GeneratedSecret{ConfigurationObject: s.reported(e.object, e), Value: e.generated})
			}
		}
	}
	for _, o := range s.state.all {
		was, e := old[addressOf(o)], cmp.Or(entries[addressOf(o)], &entry{})
		delete(old, addressOf(o))
		if was != nil {
			s.note(changed, o, e, fieldChanges(o, e, was.values, true))
		} else {
			s.note(added, o, e, fieldChanges(o, e, s.implied(o), false))
		}
	}
	for _, o := range before.all {
		if old[addressOf(o)] != nil {
			s.note(removed, o, &entry{}, nil)
		}
	}
	order := slices.Insert(s.kinds.keys(), 1, ratesKey)
	slices.SortStableFunc(s.report.Changes, func(a, b v1.ConfigurationChange) int {
		return cmp.Or(cmp.Compare(a.Customer, b.Customer), slices.Index(order, a.Kind)-slices.Index(order, b.Kind))
	})
	s.report.Changes = joinChanges(s.report.Changes)
}

func (s *session) note(action string, o *object, e *entry, changes []v1.FieldChange) {
	if len(changes) == 0 && (action == changed || o.kind.isSettings()) {
		return
	}
	count(&s.report, action)
	s.report.Changes = append(s.report.Changes, v1.ConfigurationChange{Action: action, ConfigurationObject: s.reported(o, e), Fields: changes})
}

// reported is describe, but hides a name that a reference has supplied, such as a webhook's URL.
func (s *session) reported(o *object, e *entry) v1.ConfigurationObject {
	described := s.describe(o)
	if e.sourceOf(o.kind.fields[0].key).text != "" {
		described.Name = e.hide(described.Name)
	}
	return described
}

// fieldChanges compares an object with its old values, or with the defaults if it has not existed.
func fieldChanges(o *object, e *entry, old values, existed bool) (changes []v1.FieldChange) {
	for _, f := range o.kind.fields {
		was, is := old[f.key], o.values[f.key]
		switch {
		case f.secret && slices.Contains(e.sent, f.key):
			changes = append(changes, v1.FieldChange{Name: f.key, Secret: true})
		case f.secret, reflect.DeepEqual(was, is), !existed && slices.Contains(o.kind.identity, f.key):
		case f.folder != "":
			changes = append(changes, v1.FieldChange{Name: f.key, Old: digest(old.text(f.key)), New: digest(o.values.text(f.key))})
		case e.sourceOf(f.key) != source{} || reflect.DeepEqual(f.shown(was), f.shown(is)):
			changes = append(changes, v1.FieldChange{Name: f.key, Secret: true})
		case existed:
			changes = append(changes, valueChanges(f.key, f.shape, f.shown(was), f.shown(is))...)
		default:
			changes = append(changes, valueChanges(f.key, f.shape, nil, f.shown(is))...)
		}
	}
	return changes
}

// valueChanges has a change for each entry of a map or an object that differs. An absent value is nil.
func valueChanges(key string, of *shape.Shape, was, is any) (changes []v1.FieldChange) {
	if of.Type != shape.Map && of.Type != shape.Object {
		if reflect.DeepEqual(was, is) {
			return nil
		}
		return []v1.FieldChange{{Name: strings.TrimPrefix(key, "."), Old: of.Format(was), New: of.Format(is)}}
	}
	before, _ := was.(map[string]any)
	after, _ := is.(map[string]any)
	for _, m := range of.Members {
		changes = append(changes, valueChanges(key+"."+m.Key, m.Shape, before[m.Name], after[m.Name])...)
	}
	if of.Type == shape.Map {
		for _, name := range slices.Sorted(maps.Keys(merged(before, after))) {
			changes = append(changes, valueChanges(key+"."+name, of.Element, before[name], after[name])...)
		}
	}
	return changes
}

// digest stands for the content of a file.
func digest(content string) string {
	if content == "" {
		return ""
	}
	return fmt.Sprintf("%d bytes, SHA-256 %.4x", len(content), sha256.Sum256([]byte(content)))
}

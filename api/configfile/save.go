package configfile

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile/shape"
)

// want completes an entry's values. A field that the file leaves out gets its default, unless it is a secret, required or kept.
func (s *session) want(e *entry) error {
	var stored values
	if e.object != nil {
		stored = e.object.values
	}
	e.wanted = e.kind.defaultsOf(s, e.given)
	var failures []error
	for _, f := range e.kind.fields {
		value, given := e.given[f.key]
		switch {
		case !given && stored != nil && (f.kept || f.required || f.pruned || e.lines[f.key] != 0):
			e.wanted[f.key] = stored[f.key]
		case !given:
		case f.secret && value == secretMark && stored != nil:
		case f.folder != "" && value == f.shown(stored[f.key]):
			e.wanted[f.key] = stored[f.key]
		case f.folder != "" && !(f.concealed && strings.Contains(e.given.text(f.key), secretMark)):
			e.wanted[f.key] = value
		default:
			var known bool
			if e.wanted[f.key], known = reveal(value, stored[f.key]); !known {
				failures = append(failures, e.lacksSecret(f))
			} else if old, _ := stored[f.key].(map[string]any); f.pruned && !s.prune {
				e.wanted[f.key] = merged(old, e.wanted[f.key].(map[string]any))
			}
		}
		if f.with != "" && e.given.text(f.with) == "" && !given {
			e.wanted[f.key] = f.shape.Zero()
			continue
		}
		if f.sole && e.wanted[f.key] == "" {
			e.wanted[f.key] = s.soleAccount(e.customerID())
		}
		if (f.required && stored == nil || f.with != "") && !given && f.shape.IsZero(e.wanted[f.key]) {
			failures = append(failures, e.lacks(f))
		}
	}
	return errors.Join(failures...)
}

func merged(base, changes map[string]any) map[string]any {
	all := map[string]any{}
	maps.Copy(all, base)
	maps.Copy(all, changes)
	return all
}

// errReported is the failure of an entry whose cause has an error of its own.
var errReported = &refusal{message: "see the other errors"}

func (e *entry) lacks(f *field) error {
	switch {
	case e.lines[f.key] != 0:
		return errReported
	case f.sole:
		return refuse(f, "it is missing; name the account that pays, unless the customer has exactly one")
	}
	return refuse(f, "it is missing, and a new %s needs it; add the key", e.kind.noun)
}

func (e *entry) lacksSecret(f *field) error {
	for _, from := range e.sources {
		if from.key == f.key && from.text == "" && (f.folder == "" || from.Variable != "") {
			return refuse(f, "%s is missing or empty, and there is no value to keep; set it", from)
		}
	}
	if f.folder != "" {
		return refuse(f, "a new or changed script cannot have %s; write a variable there, and set it under variables by {env: NAME}", secretMark)
	}
	return refuse(f, "%s stands for a stored secret, and there is none; give the whole value as {env: NAME} or {file: PATH}", secretMark)
}

// differs reports whether a field of an entry's object must change.
func (s *session) differs(e *entry, f *field) bool {
	value, given := e.given[f.key]
	switch {
	case f.secret && (!given || value == secretMark):
		return false
	case f.matches != nil:
		s.comparedSecret = s.comparedSecret || f.secret
		return !f.matches(s, e, e.wanted.text(f.key))
	}
	return !reflect.DeepEqual(e.wanted[f.key], e.object.values[f.key])
}

// differences returns the fields that the operation edit must change.
func (s *session) differences(e *entry) []*field {
	return slices.DeleteFunc(slices.Clone(e.kind.fields), func(f *field) bool { return f.write != nil || !s.differs(e, f) })
}

// save adds an entry's object, or changes it.
func (s *session) save(e *entry) error {
	if e.object == nil && e.kind.isSettings() { // of a new customer
		objects, err := s.listSection(e.kind, e.customerID())
		if err != nil {
			return err
		}
		e.object = objects[0]
	}
	if err := s.want(e); err != nil {
		return err
	}
	if e.object != nil {
		return s.edit(e, s.differences(e))
	}
	err := s.add(e)
	if isRefusal(err) && e.object == nil && len(e.useInterim()) > 0 {
		if err := s.add(e); err != nil {
			return err
		}
	}
	return err // also after an interim object: the next round edits it
}

// useInterim replaces the wanted values that have an interim one, and returns their fields.
func (e *entry) useInterim() (replaced []*field) {
	for _, f := range e.kind.fields {
		if value := e.wanted[f.key]; f.interim != nil && !f.shape.IsZero(value) && !reflect.DeepEqual(value, f.interim) {
			e.wanted[f.key], replaced = f.interim, append(replaced, f)
		}
	}
	return replaced
}

// add creates an object, and then edits the fields that only an edit can set.
func (s *session) add(e *entry) error {
	k := e.kind
	var first, later []*field
	for _, f := range s.stated(e) {
		if s.api.takes(k.add, f.path) || !s.api.takes(k.edit, f.path) || slices.Contains(k.identity, f.key) {
			first = append(first, f)
		} else {
			later = append(later, f)
		}
	}
	view, err := s.submit(e, k.add, first)
	if err != nil {
		return err
	}
	e.object = s.objectOf(k, e.customerID(), view)
	if name := k.fields[0]; !reflect.DeepEqual(e.object.values[name.key], e.wanted[name.key]) { // the next apply would not find it
		s.fail(e.at, "%s would be stored as %q; write that as its %s", e, name.shown(e.object.values[name.key]), name.key)
	}
	e.took(first)
	s.state.add(e.object)
	if k.key == customersKey {
		s.selected[e.object.id] = true
	}
	e.generated = cmp.Or(view.text(k.generated), e.generated)
	return s.edit(e, slices.DeleteFunc(later, func(f *field) bool { return !s.differs(e, f) }))
}

// stated returns the fields of a request that sets a whole object: those that differ from their defaults, and those that it needs.
func (s *session) stated(e *entry) []*field {
	defaults := e.kind.defaultsOf(s, e.wanted)
	return slices.DeleteFunc(slices.Clone(e.kind.fields), func(f *field) bool {
		return f.write != nil || !f.required && reflect.DeepEqual(e.wanted[f.key], defaults[f.key])
	})
}

func (s *session) edit(e *entry, changed []*field) error {
	k, sent := e.kind, changed
	switch {
	case len(changed) == 0:
		return nil
	case k.replaces:
		if err := s.remove(e); err != nil {
			return err
		}
		e.replaced, e.object = e.object, nil
		return s.add(e)
	case k.edit == k.add:
		sent = s.stated(e)
	default:
		var fixed []error
		for _, f := range changed {
			if !s.api.takes(k.edit, cmp.Or(f.editedAs, f.path)) {
				fixed = append(fixed, refuse(f, "it is %q, and cannot be changed; keep it, or remove the %s first",
					f.shape.Format(f.shown(e.object.values[f.key])), k.noun))
			}
		}
		if fixed != nil {
			return errors.Join(fixed...)
		}
	}
	s.edited = true
	_, err := s.submit(e, k.edit, sent)
	if err == nil {
		e.took(changed)
	}
	return err
}

// took notes that an entry's object has the wanted values of some fields. It copies the object, because the report needs the old one.
func (e *entry) took(changed []*field) {
	e.object = new(*e.object)
	e.object.values = maps.Clone(e.object.values)
	for _, f := range changed {
		e.object.values[f.key], e.sent = e.wanted[f.key], append(e.sent, f.key)
	}
}

// request returns one about an entry's object, without a body.
func (e *entry) request(operation string) request {
	r := request{operation: operation, customer: e.customerID(), object: e.wanted.text(e.kind.fields[0].key)}
	if e.object != nil {
		r.object, r.user = e.object.id, e.object.user
		if realm := e.object.values.text("realm"); realm != "" {
			r.query = url.Values{"realm": {realm}}
		}
	}
	return r
}

// submit sends the wanted values of some fields.
func (s *session) submit(e *entry, operation string, sent []*field) (body, error) {
	r := e.request(operation)
	r.body = body{}
	var failures []error
	for _, f := range withWholeGroups(e, sent, r.body) {
		value, err := s.withIDs(e, f, e.wanted[f.key])
		failures = append(failures, err)
		if f.deletion != nil && e.object != nil {
			deleted := shape.MapTexts(e.object.values[f.key], "", func(_, _ string) string { return *f.deletion })
			value = merged(deleted.(map[string]any), value.(map[string]any))
		}
		if value == nil { // an amount that is not set
			value = ""
		}
		r.body.set(cmp.Or(f.path, f.key), value)
	}
	if err := errors.Join(failures...); err != nil {
		return nil, err
	}
	if e.customer != nil && e.object == nil {
		r.body["customerId"] = r.customer
	}
	if e.kind.request != nil {
		e.kind.request(s, e, &r)
	}
	maps.DeleteFunc(r.body, func(name string, _ any) bool { return !s.api.takes(r.operation, name) }) // it is in the path, or implied
	view, err := s.change(r)
	if warnings, _ := view["warnings"].([]any); len(warnings) > 0 {
		s.warn(e.at, "%s: %s", e, e.hide(strings.Join(shape.Texts(warnings), "; ")))
	}
	return view, err
}

// wholeGroups are the nested objects that a request replaces, where it merges all others.
var wholeGroups = []string{"forwarding", "ceiling"}

// withWholeGroups adds to some fields the others of their wholeGroups, and leaves out the zero ones. The body gets the empty groups.
func withWholeGroups(e *entry, sent []*field, b body) []*field {
	groupOf := func(f *field) string { return strings.Split(f.path, ".")[0] }
	for _, f := range sent {
		if slices.Contains(wholeGroups, groupOf(f)) {
			b[groupOf(f)] = map[string]any{}
		}
	}
	return slices.DeleteFunc(slices.Clone(e.kind.fields), func(f *field) bool {
		if b[groupOf(f)] != nil {
			return f.shape.IsZero(e.wanted[f.key])
		}
		return !slices.Contains(sent, f)
	})
}

// change is send for a request that changes something.
func (s *session) change(r request) (body, error) {
	view, err := s.send(r)
	if err == nil {
		s.requests++
	}
	return view, err
}

// remove removes an entry's object.
func (s *session) remove(e *entry) error {
	_, err := s.change(e.request(e.kind.remove))
	return err
}

// writeExtras sets the fields that have operations of their own.
func (s *session) writeExtras(e *entry) error {
	for _, f := range e.kind.fields {
		if f.write == nil || f.key != ratesKey && !s.differs(e, f) {
			continue
		}
		if err := f.write(s, e); isRefusal(err) {
			return refuse(f, "%s", err)
		} else if err != nil {
			return err
		}
		e.took([]*field{f})
	}
	return nil
}

package configfile

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/v1"
)

// object is an object on the stage, in the terms of the file.
type object struct {
	kind *kind
	// customer is the id of the customer under which it stands, or empty at the top level.
	customer string
	// id is its name in the API's paths.
	id     string
	values values
	// user is the SIP user in whose path it is, if it is a device.
	user string
	// name is its identity. label is the name by which others refer to it, which has a number if an older object has the same name.
	name, label string
	// namesakes counts the younger objects with its name.
	namesakes int

	// private is set for an object that files neither show nor change, such as a member's own room.
	private bool
	// expired is set for an object that could not be added again. It is neither exported nor pruned.
	expired bool
	// protected is the reason for which it is never pruned, if there is one.
	protected string
	// stored is the store's value, for kinds whose secrets are compared with it.
	stored any
	// omitted are the keys of its references to objects that no export has.
	omitted []string
}

// unknownCustomer is that of an object which the stage has without its account or its room.
const unknownCustomer = "unknown"

// section is a list of a customer or of the top level.
type section struct{ kind, customer string }

// state has the objects of a stage.
type state struct {
	// all are in the order of their kinds, and within a kind in that of the API's list.
	all      []*object
	sections map[section][]*object
	byID     map[string]*object
	byLabel  map[section]map[string]*object
}

func (t *state) add(o *object) {
	in := section{o.kind.key, o.customer}
	if uuid.Validate(o.id) == nil {
		t.byID[o.id] = o
	}
	if o.private {
		return
	}
	t.all, t.sections[in] = append(t.all, o), append(t.sections[in], o)
	if t.byLabel[in] == nil {
		t.byLabel[in] = map[string]*object{}
	}
	o.name = o.kind.nameOf(o.values)
	o.label = o.name
	for first := t.byLabel[in][o.name]; t.byLabel[in][o.label] != nil; {
		first.namesakes++
		o.label = fmt.Sprintf("%s #%d", o.name, first.namesakes+1)
	}
	t.byLabel[in][o.label] = o
}

// customerOf returns the customer of the object with an id.
func (t *state) customerOf(id string) string {
	if o := t.byID[id]; o != nil {
		return o.customer
	}
	return unknownCustomer
}

// list reads all objects that the caller may see.
func (s *session) list() error {
	s.state = &state{sections: map[section][]*object{}, byID: map[string]*object{}, byLabel: map[section]map[string]*object{}}
	// Numbers are saved before the rooms and groups that need them. They are read afterwards, because they name those.
	numbers := s.kinds.find(numbersKey, inCustomer)
	for _, k := range append(slices.DeleteFunc(slices.Clone(s.kinds), func(k *kind) bool { return k == numbers }), numbers) {
		if !s.may(k.list) {
			continue
		}
		objects, err := s.listKind(k)
		if err == nil && k.complete != nil {
			err = k.complete(s, objects)
		}
		if err != nil {
			return fmt.Errorf("list the %s: %w", k.key, err)
		}
		for _, expired := range []bool{false, true} { // a name means the object that is still in use
			for _, o := range objects {
				if o.expired == expired {
					s.state.add(o)
				}
			}
		}
	}
	return nil
}

func (s *session) listKind(k *kind) (objects []*object, _ error) {
	if !s.api.hasParameter(k.list, "path", "customer") {
		return s.listSection(k, "")
	}
	for _, customer := range s.state.sections[section{kind: customersKey}] {
		if s.covers(customer.id) {
			own, err := s.listSection(k, customer.id)
			if err != nil {
				return nil, err
			}
			objects = append(objects, own...)
		}
	}
	return objects, nil
}

func (s *session) listSection(k *kind, customer string) (objects []*object, err error) {
	r := request{operation: k.list, customer: customer}
	if k.isSettings() {
		view, err := s.send(r)
		return []*object{s.objectOf(k, customer, view)}, err
	}
	err = s.api.each(s.ctx, r, func(view body) { objects = append(objects, s.objectOf(k, customer, view)) })
	return objects, err
}

// objectOf converts a response. customer may be empty if the response names it.
func (s *session) objectOf(k *kind, customer string, view body) *object {
	o := &object{kind: k, id: view.text("id"), values: make(values, len(k.fields))}
	if k.place&inCustomer != 0 {
		o.customer = cmp.Or(customer, view.text("customerId"))
	}
	if o.id == "" && !k.isSettings() {
		o.id = view.text(k.fields[0].viewPath)
	}
	if k.view != nil {
		k.view(s, o, view)
	}
	for _, f := range k.fields {
		if _, set := o.values[f.key]; !set {
			o.values[f.key] = s.withNames(o, f, f.shape.Normal(view.get(f.viewPath)))
		}
	}
	s.tidy(k, o.values)
	return o
}

// tidy gives the texts of a file and those of the API one form.
func (s *session) tidy(k *kind, v values) {
	for _, f := range k.fields {
		if value, has := v[f.key]; has && f.tidy != nil {
			v[f.key] = shape.MapTexts(value, "", func(_, text string) string { return f.tidy(s, v, text) })
		}
	}
}

// describe names an object in a report.
func (s *session) describe(o *object) v1.ConfigurationObject {
	described := v1.ConfigurationObject{Kind: o.kind.key, Name: o.label}
	if customer := s.state.byID[o.customer]; customer != nil {
		described.Customer = customer.label
	}
	return described
}

// defaultsFrom returns the values in the view of a new object, which it makes only once.
func (s *session) defaultsFrom(k *kind, view func() any) values {
	if s.defaults[k] == nil {
		s.defaults[k] = s.objectOf(k, "", convert[body](view())).values
	}
	return s.defaults[k]
}

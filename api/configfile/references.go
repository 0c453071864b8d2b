package configfile

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/configfile/syntax"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/nearest"
)

// roomPrefix begins a destination that is a room. The API has the room's id there, which no other cluster knows.
const roomPrefix = "room:"

// withNames replaces the ids in a value by names.
func (s *session) withNames(o *object, f *field, value any) any {
	if f.refers == "" && !f.dialled {
		return value
	}
	return shape.MapTexts(value, "", func(member, text string) string {
		target := s.state.byID[text]
		visible := target != nil && !target.private && (target.customer == "" || target.customer == o.customer)
		if !visible && uuid.Validate(text) == nil || visible && target.expired {
			o.omitted = append(o.omitted, f.key)
		}
		switch {
		case f.dialled && visible && target.kind.key == roomsKey:
			return roomPrefix + target.label
		case f.dialled || member != f.member || uuid.Validate(text) != nil:
			return text
		case visible:
			return target.label
		}
		return ""
	})
}

// withIDs is the inverse of withNames. It finds only objects of the entry's customer, and of the cluster.
func (s *session) withIDs(e *entry, f *field, value any) (any, error) {
	if f.refers == "" && !f.dialled {
		return value, nil
	}
	var failures []error
	value = shape.MapTexts(value, "", func(member, text string) string {
		key := f.refers
		if room, is := strings.CutPrefix(text, roomPrefix); is && f.dialled {
			key, text = roomsKey, room
		} else if f.dialled || member != f.member || text == "" {
			return text
		}
		id, err := s.resolve(e, f, s.kinds.find(key, inCluster|inCustomer), text)
		failures = append(failures, err)
		return id
	})
	return value, errors.Join(failures...)
}

func (s *session) resolve(e *entry, f *field, k *kind, name string) (id string, _ error) {
	if !s.may(k.list) { // a reseller names tariffs, but cannot list them
		return name, nil
	}
	in, where := section{kind: k.key}, "there is"
	if k.place == inCustomer {
		in.customer, where = e.customerID(), "the customer has"
	}
	known := s.state.byLabel[in]
	if target := cmp.Or(known[name], known[tidyName(s, nil, name)]); target != nil {
		if target.namesakes > 0 {
			s.warn(e.positionOf(f), `%s: %s: several are named %q, and this is the oldest; the next is "%[3]s #2", in quotes`, e, f.key, name)
		}
		return target.id, nil
	}
	return "", &unknownName{f, where + " no " + k.noun, name, known}
}

// unknownName is the error of a reference. Most are resolved in a later round, so the search for a similar name waits for the report.
type unknownName struct {
	field      *field
	lack, name string
	known      map[string]*object
}

func (u *unknownName) Error() string {
	hint := nearest.Hint(u.name, slices.Sorted(maps.Keys(u.known)))
	return fmt.Sprintf("%s: %s %.100q%s; correct the name, or add it to the file", u.field.key, u.lack, u.name, hint)
}

// soleAccount returns the name of a customer's account, or "" unless it has exactly one.
func (s *session) soleAccount(customer string) string {
	if accounts := s.state.sections[section{accountsKey, customer}]; len(accounts) == 1 {
		return accounts[0].label
	}
	return ""
}

// comesLater are the keys whose targets no file can add: sites, and the languages of the nodes' prompts.
var comesLater = []string{"home-site", "language", "languages"}

// checkDangling looks for the references to nothing that the API only warns of, because a program may add their targets later. Files
// add all at once, so a new one is an error. Those that were there already stay warnings.
func (s *session) checkDangling(p plan) error {
	found, err := references.Dangling(s.ctx, s.stage, s.cluster, s.caller.Scope)
	if len(found) == 0 {
		return err
	}
	entries, missing := map[v1.Warning]*entry{}, missingNames(slices.Concat(slices.Collect(maps.Values(p.entries))...))
	for k, list := range p.entries {
		for _, e := range list {
			name := cmp.Or(strings.TrimPrefix(k.nameOf(e.given), "+"), e.customerName())
			entries[v1.Warning{Kind: k.noun, Name: name, Customer: e.customerName()}] = e
		}
	}
	for _, w := range found {
		e := entries[v1.Warning{Kind: w.Kind, Name: w.Name, Customer: w.Customer}]
		if e == nil {
			if customer := s.state.byLabel[section{kind: customersKey}][w.Customer]; customer != nil && s.covers(customer.id) {
				s.warn(syntax.Position{}, "%s %q of %s: %s", w.Kind, w.Name, w.Customer, w.Problem)
			}
			continue
		}
		f, message := e.explain(&refusal{message: w.Problem})
		if quoted := strings.Split(w.Problem, `"`); len(quoted) > 1 && missing[quoted[1]] { // its entry has an error
			continue
		}
		report := s.warn
		if f != nil && slices.Contains(e.sent, f.key) && !slices.Contains(comesLater, f.key) {
			report = s.fail
		}
		report(e.positionOf(f), "%s: %s", e, e.hide(message))
	}
	return err
}

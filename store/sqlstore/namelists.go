package sqlstore

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// maxListedNames bounds a list of names, and maxNameLists the lists for one draft: every row of an import may have a wrong name.
const maxListedNames, maxNameLists = 10_000, 20

// nameSources say where the names of each kind are. Objects without an owner's column are only for the operator.
var nameSources = map[store.Named]struct {
	from        entity
	name, owner string
	restorable  bool
}{
	store.NamedCustomer:    {customers, "name", "id", true},
	store.NamedAccount:     {accounts, "name", "customer_id", true},
	store.NamedRoom:        {rooms, "name", "customer_id", false},
	store.NamedApplication: {applications, "name", "customer_id", false},
	store.NamedTariff:      {tariffs, "name", "", true},
	store.NamedProduct:     {products, "name", "", false},
	store.NamedCarrier:     {carriers, "name", "", false},
	store.NamedUser:        {"sip_user JOIN account ON account.id = sip_user.account_id", "username", "customer_id", false},
	store.NamedGroup:       {groups, "name", "customer_id", false},
}

func (s *Store) NamesOf(ctx context.Context, sc store.Scope, kind store.Named) ([]string, error) {
	source := nameSources[kind]
	if sc.AccountID != "" || sc.CustomerID != "" && source.owner == "" {
		return nil, nil
	}
	var w where
	w.scope(sc, source.owner)
	if source.restorable {
		w.is("removed_at = 0")
	}
	query := fmt.Sprintf("SELECT %s FROM %s%s LIMIT %d", source.name, source.from, w.text(), maxListedNames)
	names, err := all(ctx, s, "list the names of each "+string(kind), scanValue[string], query, w.args...)
	slices.Sort(names)
	return names, err
}

// NamesOf reads nothing in a pass that will be repeated, because there every object is missing at first.
func (d *draft) NamesOf(ctx context.Context, sc store.Scope, kind store.Named) ([]string, error) {
	if d.nameLists++; d.nameLists > maxNameLists || !d.complete() {
		return nil, nil
	}
	return d.unchanged.NamesOf(ctx, sc, kind)
}

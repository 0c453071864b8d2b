package imports

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"slices"

	"github.com/conclave-voice/conclave/api/accounts"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/numbers"
	"github.com/conclave-voice/conclave/api/phonebook"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/rooms"
	"github.com/conclave-voice/conclave/api/sheets"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// spreadsheetKind connects a kind of spreadsheet to the handlers of its resource.
type spreadsheetKind struct {
	kind                       sheets.Kind
	exportAccess, importAccess auth.Access
	list                       listHandler
	find                       func(context.Context, *drafts.Draft, sheets.Row) (view any, err error)
	create, update             writeHandler
}

func spreadsheetKinds(s *rest.Server) []spreadsheetKind {
	return []spreadsheetKind{
		{kind: sheets.Customers, exportAccess: auth.Operator, importAccess: auth.Operator,
			list: lister(accounts.NewCustomerResource(s).ListCustomers),
			find: findCustomer, create: writer(accounts.AddCustomer, ""), update: writer(accounts.EditCustomer, "Customer")},
		{kind: sheets.Accounts, exportAccess: auth.Operator, importAccess: auth.Operator,
			list: lister(rest.WithScope(accounts.NewAccountResource(s).ListAccounts)),
			find: findAccount, create: writer(accounts.AddAccount, ""), update: writer(accounts.EditAccount, "Account")},
		{kind: sheets.Rooms, exportAccess: auth.Reader, importAccess: auth.Manager,
			list: lister(rest.WithScope(rooms.NewRoomResource(s).ListRooms)),
			find: findRoom, create: writer(rooms.AddRoom, ""), update: writer(rooms.EditRoom, "Room")},
		{kind: sheets.Numbers, exportAccess: auth.Operator, importAccess: auth.Operator,
			list: lister(rest.WithScope(numbers.NewNumberResource(s).ListNumbers)),
			find: findNumber, create: writer(numbers.AddNumber, ""), update: writer(numbers.EditNumber, "Number")},
		{kind: sheets.SIPUsers, exportAccess: auth.Operator, importAccess: auth.Operator,
			list: lister(rest.WithScope(sipusers.NewUserResource(s).ListUsers)),
			find: findSIPUser, create: writer(sipusers.PutUser, "Username"), update: writer(sipusers.EditUser, "Username")},
		{kind: sheets.Contacts, exportAccess: auth.Reader, importAccess: auth.Manager,
			list: lister(rest.WithScope(phonebook.NewLists(s.Store, s.Country).Contacts)),
			find: findContact, create: writer(phonebook.AddContact, ""), update: writer(phonebook.EditContact, "Contact")},
	}
}

// spreadsheetBackend is the sheets.Source and the sheets.Target of a resource.
type spreadsheetBackend struct {
	db       backend.Store
	cluster  references.Cluster
	drafts   drafts.Drafter
	resource spreadsheetKind
	customer string // limits an export; may be empty
}

func (b spreadsheetBackend) Names(ctx context.Context, ids []string) (map[string]string, error) {
	return b.db.Names(ctx, ids)
}

func (b spreadsheetBackend) List(ctx context.Context, after string) ([]any, string, error) {
	return b.resource.list(ctx, b.customer, after)
}

func (b spreadsheetBackend) Draft(ctx context.Context, do func(context.Context, sheets.Draft) error) error {
	return b.drafts.Run(ctx, func(ctx context.Context, d *drafts.Draft) error { return do(ctx, spreadsheetDraft{d, b.resource}) })
}

func (b spreadsheetBackend) Warnings(ctx context.Context, views []any) [][]string {
	return references.OfImport(ctx, b.db, b.cluster, auth.CallerOf(ctx).Scope, views)
}

// spreadsheetDraft is the sheets.Draft of a resource.
type spreadsheetDraft struct {
	*drafts.Draft
	resource spreadsheetKind
}

func (b spreadsheetDraft) Find(ctx context.Context, row sheets.Row) (any, error) {
	return b.resource.find(ctx, b.Draft, row)
}

func (b spreadsheetDraft) Create(ctx context.Context, key sheets.Key, body []byte) (any, error) {
	return b.resource.create.run(ctx, b.Draft, key, body)
}

func (b spreadsheetDraft) Update(ctx context.Context, key sheets.Key, body []byte) (any, error) {
	return b.resource.update.run(ctx, b.Draft, key, body)
}

func (b spreadsheetDraft) TariffCurrency(ctx context.Context, idOrName string) (string, error) {
	t, err := lookup.Tariff(ctx, b.Draft, idOrName)
	return t.Currency, err
}

func (b spreadsheetDraft) OwnsNumber(ctx context.Context, account, number string) (bool, error) {
	a, err := lookup.AccountIn(ctx, b.Draft, account)
	if err != nil {
		return false, err
	}
	n, err := lookup.Number(ctx, b.Draft, b.Country, number)
	if problem.Status(err) == http.StatusNotFound {
		return false, nil
	}
	return n.CustomerID == a.CustomerID, err
}

func (b spreadsheetDraft) Place(ctx context.Context, row sheets.Row) (sheets.Placement, error) {
	a, err := lookup.AccountIn(ctx, b.Draft, row.Cell("account"))
	if err != nil {
		return sheets.Placement{}, err
	}
	c, err := b.Customer(ctx, store.Scope{}, a.CustomerID)
	if err != nil {
		return sheets.Placement{}, err
	}
	u, err := sipusers.UserToPut(ctx, b.Draft, a, row.Name(), row.Cell("realm"))
	if errors.Is(err, store.ErrNotFound) || problem.Status(err) == http.StatusUnprocessableEntity { // the row's request reports that
		err = nil
	}
	return sheets.Placement{Username: cmp.Or(u.Username, row.Name()), Domain: c.Domain}, err
}

// writeHandler calls the handler of an operation that has a body, without an HTTP request.
type writeHandler struct {
	body reflect.Type
	run  func(ctx context.Context, d *drafts.Draft, key sheets.Key, body []byte) (any, error)
}

// writer adapts a handler. idField is the field of its input that takes the object's id from the path; empty if there is none.
func writer[I, O any](handle func(context.Context, *drafts.Draft, *I) (*rest.Reply[O], error), idField string) writeHandler {
	body, _ := reflect.TypeFor[I]().FieldByName("Body")
	return writeHandler{body: body.Type, run: func(ctx context.Context, d *drafts.Draft, key sheets.Key, text []byte) (any, error) {
		in := new(I)
		v := reflect.ValueOf(in).Elem()
		if idField != "" {
			v.FieldByName(idField).SetString(key.ID)
		}
		if f := v.FieldByName("Realm"); f.IsValid() {
			f.SetString(key.Realm)
		}
		if err := json.Unmarshal(text, v.FieldByName("Body").Addr().Interface()); err != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "%s", err)
		}
		out, err := handle(ctx, d, in)
		if err != nil {
			return nil, err
		}
		return &out.Body, nil
	}}
}

// listHandler returns the page of a list that follows a cursor.
type listHandler func(ctx context.Context, customer, after string) (views []any, next string, err error)

// lister adapts the handler of a list.
func lister[I, V any](handle func(context.Context, *I) (*rest.Reply[v1.Page[V]], error)) listHandler {
	return func(ctx context.Context, customer, after string) ([]any, string, error) {
		in := new(I)
		v := reflect.ValueOf(in).Elem()
		v.FieldByName("After").SetString(after)
		v.FieldByName("Limit").SetInt(rest.MaxPage)
		if f := v.FieldByName("Customer"); f.IsValid() {
			f.SetString(customer)
		} else if customer != "" {
			return nil, "", problem.New(http.StatusUnprocessableEntity, "customer: this list has no such filter; leave it out")
		}
		out, err := handle(ctx, in)
		if err != nil {
			return nil, "", err
		}
		views := make([]any, len(out.Body.Items))
		for i, item := range out.Body.Items {
			views[i] = item
		}
		return views, out.Body.Next, nil
	}
}

// found turns the result of a lookup into that of sheets.Draft.Find, for which a missing or removed object is no error.
func found(view any, exists bool, err error) (any, error) {
	if errors.Is(err, store.ErrNotFound) || problem.Status(err) == http.StatusNotFound || err == nil && !exists {
		return nil, nil
	}
	return view, err
}

func findCustomer(ctx context.Context, d *drafts.Draft, row sheets.Row) (any, error) {
	c, err := lookup.Customer(ctx, d, row.IDOrName())
	return found(accounts.CustomerView(c), c.RemovedAt.IsZero(), err)
}

func findAccount(ctx context.Context, d *drafts.Draft, row sheets.Row) (any, error) {
	a, err := lookup.Account(ctx, d, row.IDOrName())
	return found(fields.AccountView(a), a.RemovedAt.IsZero(), err)
}

func findNumber(ctx context.Context, d *drafts.Draft, row sheets.Row) (any, error) {
	n, err := lookup.Number(ctx, d, d.Country, row.IDOrName())
	return found(numbers.View(n), true, err)
}

func findSIPUser(ctx context.Context, d *drafts.Draft, row sheets.Row) (any, error) {
	u, err := d.SIPUser(ctx, cmp.Or(row.Cell("realm"), d.Realm), row.Name())
	return found(sipusers.View(u), true, err)
}

// findContact takes a row without a company for a contact without one, so that it never changes a namesake.
func findContact(ctx context.Context, d *drafts.Draft, row sheets.Row) (any, error) {
	if id := row.Cell("id"); id != "" {
		c, err := d.Contact(ctx, auth.CallerOf(ctx).Scope, store.ContactID(id))
		return found(phonebook.ContactView(c), true, err)
	}
	customer, err := phonebook.Owner(ctx, d, row.Cell("customer"))
	if err != nil {
		return nil, err
	}
	for _, c := range d.ContactsNamed(ctx, customer, row.Name()) {
		if company := row.Cell("company"); c.Company == company || c.Company == "" && company == "-" {
			return phonebook.ContactView(c), nil
		}
	}
	return nil, nil
}

// findRoom narrows the search to the row's account, because rooms of different accounts may share a name.
func findRoom(ctx context.Context, d *drafts.Draft, row sheets.Row) (any, error) {
	who := auth.CallerOf(ctx)
	if id := row.Cell("id"); id != "" {
		r, err := d.Room(ctx, who.Scope, store.RoomID(id))
		return found(rooms.View(d.Now(), who)(r), true, err)
	}
	found, err := d.RoomsNamed(ctx, who.Scope, row.Name(), store.Page{Limit: rest.MaxPage})
	if err != nil {
		return nil, err
	}
	if account := row.Cell("account"); account != "" && len(found) > 0 {
		a, err := lookup.AccountIn(ctx, d, account)
		if err != nil {
			return nil, err
		}
		found = slices.DeleteFunc(found, func(r store.Room) bool { return r.AccountID != a.ID })
	}
	switch len(found) {
	case 0:
		return nil, nil
	case 1:
		return rooms.View(d.Now(), who)(found[0]), nil
	}
	return nil, problem.New(http.StatusUnprocessableEntity,
		"%d rooms are named %q; add a column id, with a value such as %s", len(found), row.Name(), found[0].ID)
}

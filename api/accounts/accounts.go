package accounts

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// AccountResource serves the operations on accounts and their ledgers.
type AccountResource struct {
	store interface {
		lookup.Store
		backend.Accounts
	}
	leases  backend.Leases
	events  *events.Hub
	country telephone.Country
	now     func() time.Time
}

func NewAccountResource(s *rest.Server) AccountResource {
	return AccountResource{store: s.Store, leases: s.Leases, events: s.Events, country: s.Country, now: s.Now}
}

func registerAccounts(s *rest.Server) {
	h := NewAccountResource(s)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/accounts", ID: "list-accounts", Tag: "Accounts",
		Summary: "List accounts", Access: auth.Reader}, rest.WithScope(h.ListAccounts))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/accounts", ID: "add-account", Tag: "Accounts",
		Summary: "Add an account", Access: auth.Operator, Status: http.StatusCreated, Errors: []int{http.StatusConflict}},
		drafts.Handler(drafts.New(s), AddAccount))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/accounts/{account}", ID: "get-account", Tag: "Accounts",
		Summary: "Show an account", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, lookup.WithFound(h.account, h.getAccount))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/accounts/{account}", ID: "limit-account", Tag: "Accounts",
		Summary: "Change an account's name, limits or tariff, or block it", Access: auth.Operator,
		Errors: []int{http.StatusNotFound, http.StatusConflict}},
		drafts.Handler(drafts.New(s), EditAccount))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/accounts/{account}", ID: "remove-account", Tag: "Accounts",
		Summary: "Remove an account",
		Doc: "It must have a zero balance, no active calls, and no rooms, SIP users, numbers, callbacks or tokens. " +
			"Its ledger and usage records stay readable, and it can be restored.",
		Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, lookup.WithFound(h.account, h.removeAccount))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/accounts/{account}/restore", ID: "restore-account", Tag: "Accounts",
		Summary: "Restore a removed account", Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		h.restoreAccount)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/accounts/{account}/entries", ID: "list-entries", Tag: "Accounts",
		Summary: "List an account's ledger entries", Access: auth.Reader, Errors: []int{http.StatusNotFound}},
		lookup.WithFound(h.account, h.listEntries))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/accounts/{account}/top-ups", ID: "top-up", Tag: "Accounts",
		Summary: "Top up an account", Access: auth.Operator, Status: http.StatusCreated,
		Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.post(s.Ledger.TopUp))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/accounts/{account}/refunds", ID: "refund", Tag: "Accounts",
		Summary: "Refund an amount", Access: auth.Operator, Status: http.StatusCreated,
		Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.post(s.Ledger.Refund))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/accounts/{account}/adjustments", ID: "adjust", Tag: "Accounts",
		Summary: "Adjust an account's balance", Doc: "A reason is required. Ledger entries never change: an adjustment adds one.",
		Access: auth.Operator, Status: http.StatusCreated, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.post(s.Ledger.Adjust))
}

// accountViewIn adds the default destinations, which depend on the node's country.
func accountViewIn(country telephone.Country) func(store.Account) v1.Account {
	return func(a store.Account) v1.Account {
		view := fields.AccountView(a)
		if len(a.Calls.To) == 0 {
			view.Calls.Domestic = cmp.Or(string(country.Region()), v1.NoCountry)
		}
		return view
	}
}

// accountLabels returns the names shown with an account. Only operators and resellers see those of its pricing.
func accountLabels(who auth.Caller) func(*v1.Account) []lookup.Label {
	return func(a *v1.Account) []lookup.Label {
		if !who.Administers() {
			return []lookup.Label{{ID: a.CustomerID, Name: &a.CustomerName}}
		}
		return []lookup.Label{{ID: a.CustomerID, Name: &a.CustomerName}, {ID: a.TariffID, Name: &a.TariffName},
			{ID: a.ProductID, Name: &a.ProductName}}
	}
}

func showAccount(ctx context.Context, db lookup.Store, country telephone.Country, a store.Account) (*rest.Reply[v1.Account], error) {
	return lookup.Labelled(ctx, db, accountViewIn(country)(a), accountLabels(auth.CallerOf(ctx)))
}

// EntryView returns a function that converts ledger entries, whose amounts are in the given currency.
func EntryView(currency string) func(store.LedgerEntry) v1.LedgerEntry {
	return func(e store.LedgerEntry) v1.LedgerEntry {
		return v1.LedgerEntry{ID: string(e.ID), AccountID: string(e.AccountID), At: e.At, Kind: string(e.Kind), Amount: e.Amount,
			Balance: e.Balance, Currency: currency, XDRID: string(e.XDR), Reason: e.Reason, Parties: e.Parties, Author: e.Author}
	}
}

func (h AccountResource) ListAccounts(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.WithRemoved
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Account]], error) {
	page := in.Page()
	page.Removed = in.Removed
	rows, err := h.store.ListAccounts(ctx, scope, page)
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(page, rows, func(a store.Account) string { return string(a.ID) }, accountViewIn(h.country))
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, accountLabels(auth.CallerOf(ctx)))
}

// AddAccount validates a new account and adds it to the draft.
func AddAccount(ctx context.Context, d *drafts.Draft, in *struct{ Body v1.NewAccount }) (*rest.Reply[v1.Account], error) {
	b := in.Body
	tariff, err := lookup.Tariff(ctx, d, b.TariffID)
	if err == nil {
		err = checkTariff(ctx, d, "", tariff.ID)
	}
	if err != nil {
		return nil, err
	}
	product, err := lookup.ProductID(ctx, d, b.ProductID)
	if err != nil {
		return nil, err
	}
	name, err := store.CleanName(b.Name)
	if err != nil {
		return nil, err
	}
	customer, err := lookup.CustomerIn(ctx, d, b.CustomerID)
	if err != nil {
		return nil, err
	}
	a := store.Account{ID: store.NewAccountID(), CustomerID: customer, Name: name, Currency: tariff.Currency,
		TariffID: tariff.ID, ProductID: product, Balance: b.OpeningBalance, CreditLimit: b.CreditLimit, Blocked: b.Blocked,
		MaxParticipants: b.MaxParticipants, Calls: store.SafeCallLimits(), CreatedAt: d.Now()}
	if a = auth.CallerOf(ctx).Ceiling.Lowered(a, d.Country.DomesticCodes()); a.Blocked && blockerOf(ctx) == store.BlockedByReseller {
		a.BlockedBy = store.BlockedByReseller
	}
	if err := checkCeiling(ctx, d.Country, store.Account{}, a); err != nil {
		return nil, err
	}
	if err := d.CreateAccount(ctx, a, rest.AuthorOf(ctx).String()); err != nil {
		return nil, problem.Reference(err, "customer "+b.CustomerID)
	}
	return showAccount(ctx, d, d.Country, a)
}

func (h AccountResource) account(ctx context.Context, idOrName string) (store.Account, error) {
	return lookup.Account(ctx, h.store, idOrName)
}

func (h AccountResource) getAccount(ctx context.Context, a store.Account, _ *lookup.InAccount) (*rest.Reply[v1.Account], error) {
	return showAccount(ctx, h.store, h.country, a)
}

func (h AccountResource) removeAccount(ctx context.Context, a store.Account, _ *lookup.InAccount) (*rest.Empty, error) {
	if !a.RemovedAt.IsZero() {
		return nil, problem.New(http.StatusNotFound, "account %q is already removed", a.Name)
	}
	drafts.RecallLeases(ctx, h.leases, a.ID)
	return &rest.Empty{}, h.store.DeleteAccount(ctx, a.ID, h.now())
}

func (h AccountResource) restoreAccount(ctx context.Context, in *lookup.InAccount) (*rest.Reply[v1.Account], error) {
	a, err := lookup.Account(ctx, h.store, in.Account)
	if err == nil {
		err = lookup.Restorable("account", in.Account, a.Name, a.RemovedAt)
	}
	if err == nil {
		a, err = h.store.RestoreAccount(ctx, a.ID)
	}
	if err != nil {
		return nil, err
	}
	return showAccount(ctx, h.store, h.country, a)
}

// EditAccount changes, in the draft, the fields that the request contains.
func EditAccount(ctx context.Context, d *drafts.Draft, in *struct {
	lookup.InAccount
	Body v1.AccountLimits
}) (*rest.Reply[v1.Account], error) {
	a, err := lookup.Account(ctx, d, in.Account)
	if err != nil {
		return nil, err
	}
	edit, err := accountEdit(ctx, d, in.Body)
	if err != nil {
		return nil, err
	}
	after := edit.Applied(a)
	err = cmp.Or(checkCallerID(ctx, d, a, after.Calls.From), checkCeiling(ctx, d.Country, a, after),
		checkTariff(ctx, d, a.TariffID, after.TariffID))
	if err != nil {
		return nil, err
	}
	if a.Blocked && !after.Blocked {
		if err := mayLift(ctx, a.Blocker()); err != nil {
			return nil, err
		}
	}
	if after.CreditLimit < a.CreditLimit {
		d.Limited = append(d.Limited, a.ID)
	}
	if a, err = d.EditAccount(ctx, auth.CallerOf(ctx).Scope, a.ID, edit); err != nil {
		return nil, err
	}
	return showAccount(ctx, d, d.Country, a)
}

// checkCallerID lets only the operator give an account a new caller ID that is not an access number of its customer.
func checkCallerID(ctx context.Context, d *drafts.Draft, a store.Account, from string) error {
	if auth.CallerOf(ctx).Role == store.TokenOperator || from == "" || from == a.Calls.From {
		return nil
	}
	n, err := lookup.Number(ctx, d, d.Country, from)
	if problem.Status(err) == http.StatusNotFound || err == nil && n.CustomerID != a.CustomerID {
		return problem.New(http.StatusForbidden, "calls.from: only an operator can set a number that is not an access number of the customer")
	}
	return err
}

// accountEdit finds the tariff and the product that a body names, and reads its amounts.
func accountEdit(ctx context.Context, d *drafts.Draft, b v1.AccountLimits) (e store.AccountEdit, err error) {
	e = store.AccountEdit{Blocked: b.Blocked, BlockedBy: blockerOf(ctx)}
	if b.Name != nil {
		name, err := store.CleanName(*b.Name)
		if err != nil {
			return e, err
		}
		e.Name = &name
	}
	if b.TariffID != nil {
		t, err := lookup.Tariff(ctx, d, *b.TariffID)
		if err != nil {
			return e, err
		}
		e.TariffID = &t.ID
	}
	if b.ProductID != nil {
		id, err := lookup.ProductID(ctx, d, *b.ProductID)
		if err != nil {
			return e, err
		}
		e.ProductID = &id
	}
	lowBalance, lowErr := amountOrNone("lowBalance", b.LowBalance)
	offlineCredit, offlineErr := amountOrNone("offlineCredit", b.OfflineCredit)
	from, to, callsErr := readCallNumbers(d.Country, b.Calls)
	e.Settings = func(a *store.Account) {
		fields.ApplyAccount(a, b)
		fields.Apply(&a.LowBalance, lowBalance)
		fields.Apply(&a.OfflineCredit, offlineCredit)
		fields.Apply(&a.Calls.From, from)
		fields.Apply(&a.Calls.To, to)
	}
	return e, cmp.Or(lowErr, offlineErr, callsErr)
}

// readCallNumbers parses the caller ID and the allowed destinations. Each is nil unless it is given.
func readCallNumbers(country telephone.Country, b *v1.AccountCallsEdit) (from *string, to *[]string, err error) {
	if b == nil {
		return nil, nil, nil
	}
	from = b.From
	if from != nil && *from != "" {
		typed, err := country.Typed(*from)
		if err != nil {
			return nil, nil, problem.New(http.StatusUnprocessableEntity, "calls.from: %s", err)
		}
		from = &typed
	}
	if b.To == nil {
		return from, nil, nil
	}
	prefixes, err := readPrefixes(country, "calls.to", *b.To)
	return from, &prefixes, err
}

// amountOrNone parses an optional amount. Empty text means none.
func amountOrNone(name string, text *string) (**money.Amount, error) {
	var amount *money.Amount
	switch {
	case text == nil:
		return nil, nil
	case *text != "":
		given, err := money.Parse(*text)
		if err != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "%s: %s", name, err)
		}
		amount = &given
	}
	return &amount, nil
}

func (h AccountResource) listEntries(ctx context.Context, a store.Account, in *struct {
	lookup.InAccount
	rest.Recent
	rest.Paging
}) (*rest.Reply[v1.Page[v1.LedgerEntry]], error) {
	page := in.Page()
	page.Newest = in.Newest
	rows, err := h.store.ListEntries(ctx, auth.CallerOf(ctx).Scope, a.ID, page)
	if err != nil {
		return nil, err
	}
	return rest.PageOf(page, rows, func(e store.LedgerEntry) string { return string(e.ID) }, EntryView(a.Currency)), nil
}

// entryRequest asks for a ledger entry.
type entryRequest struct {
	lookup.InAccount
	Body v1.NewEntry
}

// poster adds a ledger entry of one kind.
type poster func(ctx context.Context, id store.EntryID, account store.AccountID, amount money.Amount,
	reason, author string) (store.LedgerEntry, error)

// post is the handler that makes entries of a kind.
func (h AccountResource) post(make poster) func(context.Context, *entryRequest) (*rest.Reply[v1.LedgerEntry], error) {
	return func(ctx context.Context, in *entryRequest) (*rest.Reply[v1.LedgerEntry], error) {
		a, err := h.payable(ctx, in)
		if err != nil {
			return nil, err
		}
		e, err := make(ctx, store.EntryID(in.Body.ID), a.ID, in.Body.Amount, in.Body.Reason, rest.AuthorOf(ctx).String())
		if err != nil {
			return nil, err
		}
		if e.Amount < 0 {
			drafts.RecallLeases(ctx, h.leases, a.ID)
		}
		h.events.Emit(store.EventBalanceChanged, events.About{Customer: a.CustomerID, Account: a.ID},
			events.Balance{CustomerID: a.CustomerID, AccountID: a.ID, Amount: e.Amount, Currency: a.Currency, EntryID: e.ID,
				Balance: &e.Balance})
		return &rest.Reply[v1.LedgerEntry]{Body: EntryView(a.Currency)(e)}, nil
	}
}

// payable is the account of an entry, if the entry is in its currency.
func (h AccountResource) payable(ctx context.Context, in *entryRequest) (store.Account, error) {
	a, err := lookup.Account(ctx, h.store, in.Account)
	if err == nil {
		rest.SetAuditObject(ctx, store.Object{Kind: "account", ID: string(a.ID), Name: a.Name}, a.CustomerID)
	}
	if err == nil && in.Body.Currency != "" && in.Body.Currency != a.Currency {
		return a, problem.New(http.StatusUnprocessableEntity, "currency %s: account %s uses %s", in.Body.Currency, a.Name, a.Currency)
	}
	return a, err
}

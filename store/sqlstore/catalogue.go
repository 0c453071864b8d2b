package sqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"net/netip"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

func customerFields(c *store.Customer) fields {
	return fields{
		{"id", &c.ID},
		{"name", &c.Name},
		{"created_at", instant{&c.CreatedAt}},
		{"blocked_by", &c.BlockedBy},
		{"sip_domain", &c.Domain},
	}
}

var customerColumns = customerFields(new(store.Customer)).columns() + removalColumns

func scanCustomer(r scanner) (c store.Customer, err error) {
	err = customerFields(&c).scan(r, removal(&c.Name, &c.RemovedAt)...)
	return c, err
}

func customerRow(c store.Customer) []any { return notRemoved(customerFields(&c).arguments()) }

func (s *Store) CreateCustomer(ctx context.Context, c store.Customer) error {
	return draftOne(ctx, s, fmt.Sprintf("create customer %q", c.Name), func(d *draft) error { return d.CreateCustomer(ctx, c) })
}

// create inserts a row unless its id exists, which makes it idempotent. unique names the value that may conflict, and made is the new
// object. The first of args is the id.
func (s *Store) create(ctx context.Context, what, unique string, made any, table entity, columns string, args ...any) error {
	return s.createFor(ctx, what, unique, made, "", table, columns, args...)
}

// createFor is create for a row that may belong to a customer.
func (s *Store) createFor(ctx context.Context, what, unique string, made any, c store.CustomerID, table entity, columns string, args ...any) error {
	id := fmt.Sprint(args[0])
	return s.transact(ctx, what, func(q tx) error {
		q.watch(ctx, table, "id", id)
		if err := requireExisting(ctx, q, customers, c); err != nil {
			return err
		}
		n, err := insert(ctx, q, string(table), columns, "ON CONFLICT (id) DO NOTHING", args...)
		if err != nil || n == 0 {
			return s.taken(err, unique)
		}
		return auditAndNote(ctx, q, nil, made, table, id)
	})
}

// taken translates a unique violation into an error that names the value.
func (s *Store) taken(err error, unique string) error {
	if s.dialect.classify(err) == uniqueViolation {
		return errTaken(unique)
	}
	return err
}

func (s *Store) ListCustomers(ctx context.Context, sc store.Scope, p store.Page) ([]store.Customer, error) {
	w := removed(p)
	w.scope(sc, "id")
	w.search(p.Search, sc, "customer", searched{texts: nameColumn(p)})
	return list(ctx, s, "list customers", scanCustomer, customerColumns, "customer", w, p)
}

func (s *Store) Customer(ctx context.Context, sc store.Scope, id store.CustomerID) (store.Customer, error) {
	var w where
	w.and("id = ?", id).scope(sc, "id")
	return find(ctx, s, "customer "+string(id), scanCustomer, "SELECT "+customerColumns+" FROM customer"+w.text(), w.args...)
}

func (s *Store) CustomersNamed(ctx context.Context, sc store.Scope, name string) ([]store.Customer, error) {
	return draftResult(ctx, s, fmt.Sprintf("customers called %q", name), func(d *draft) ([]store.Customer, error) {
		return d.CustomersNamed(ctx, sc, name)
	})
}

func numberFields(n *store.AccessNumber) fields {
	return fields{
		{"id", &n.ID},
		{"number", &n.Number},
		{"application", &n.Application},
		{"code_space", &n.CodeSpace},
		{"room_id", reference[store.RoomID]{&n.RoomID}},
		{"customer_id", reference[store.CustomerID]{&n.CustomerID}},
		{"language", &n.Language},
		{"early_media", &n.EarlyMedia},
		{"account_id", reference[store.AccountID]{&n.Forwarding.AccountID}},
		{"contact", &n.Forwarding.Contact},
		{"trusted", words{&n.Forwarding.Trusted}},
		{"elsewhere", &n.Forwarding.Elsewhere},
		{"languages", words{&n.Languages}},
		{"application_id", reference[store.ApplicationID]{&n.ApplicationID}},
		{"shows_withheld", &n.ShowsWithheld},
	}
}

var numberColumns = numberFields(new(store.AccessNumber)).columns()

func scanNumber(r scanner) (n store.AccessNumber, err error) {
	err = numberFields(&n).scan(r)
	return n, err
}

func numberRow(n store.AccessNumber) []any { return numberFields(&n).arguments() }

func (s *Store) CreateAccessNumber(ctx context.Context, n store.AccessNumber) error {
	return draftOne(ctx, s, "create access number "+n.Number, func(d *draft) error { return d.CreateAccessNumber(ctx, n) })
}

func (s *Store) UpdateAccessNumber(ctx context.Context, n store.AccessNumber) error {
	return draftOne(ctx, s, "change access number "+n.Number, func(d *draft) error { return d.UpdateAccessNumber(ctx, n) })
}

func (s *Store) DeleteAccessNumber(ctx context.Context, id store.AccessNumberID) error {
	return draftOne(ctx, s, "remove access number", func(d *draft) error { return d.DeleteAccessNumber(ctx, id) })
}

// Numbers that a customer ($1) may use: its own, unowned ones, and those that lead to its rooms. A number that leads to another customer's
// room always belongs to that customer.
const (
	ownNumber    = "customer_id = $1 AND (room_id IS NULL OR " + entersOwn + ")"
	commonNumber = "customer_id IS NULL AND room_id IS NULL"
	entersOwn    = "(SELECT room.customer_id FROM room WHERE room.id = access_number.room_id) = $1"
)

func (s *Store) ListAccessNumbers(ctx context.Context, sc store.Scope, p store.Page) ([]store.AccessNumber, error) {
	const what = "list access numbers"
	in := searched{texts: []string{"code_space"}, numbers: []string{"number"}, owner: customers, room: true}
	if sc.CustomerID == "" {
		return list(ctx, s, what, scanNumber, numberColumns, "access_number", *new(where).search(p.Search, sc, "access_number", in), p)
	}
	limit, err := p.Size()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	w := where{args: []any{sc.CustomerID, p.After, limit}}
	w.is("id > $2").search(p.Search, sc, "access_number", in)
	// Each part has an index, which no OR would use in the order of ids.
	var parts []string
	for _, part := range []string{ownNumber, commonNumber,
		"id IN (SELECT number.id FROM room JOIN access_number AS number ON number.room_id = room.id WHERE room.customer_id = $1 AND number.customer_id IS NULL)"} {
		parts = append(parts, "SELECT "+numberColumns+" FROM (SELECT "+numberColumns+" FROM access_number"+w.text()+" AND "+part+
			" ORDER BY id LIMIT $3) AS part")
	}
	query, args := forCustomers(sc, strings.Join(parts, " UNION ALL ")+" ORDER BY id LIMIT $3", w.args...)
	return all(ctx, s, what, scanNumber, query, args...)
}

func (s *Store) CodeSpaces(ctx context.Context, c store.CustomerID, space string) ([]string, error) {
	args, only, whose := []any{c}, " AND application = 'conference' AND room_id IS NULL", []string{ownNumber, commonNumber}
	if space != "" {
		args, only = append(args, space), " AND code_space = $2"
		whose = append(whose, "customer_id IS NULL AND "+entersOwn)
	}
	// The first and the last of each.
	var ends []string
	for _, numbers := range whose {
		for _, order := range []string{"", " DESC"} {
			ends = append(ends, "SELECT code_space FROM (SELECT code_space FROM access_number WHERE "+numbers+only+" ORDER BY code_space"+order+" LIMIT 1) AS one")
		}
	}
	return all(ctx, s, "code spaces of customer "+string(c), scanValue[string], strings.Join(ends, " UNION "), args...)
}

func (s *Store) AccessNumber(ctx context.Context, sc store.Scope, id store.AccessNumberID) (store.AccessNumber, error) {
	condition, args := "", []any{id}
	if sc.CustomerID != "" {
		condition, args = " AND ("+ownNumber+" OR "+commonNumber+" OR "+entersOwn+")", []any{sc.CustomerID, id}
	}
	query, args := forCustomers(sc, fmt.Sprintf("SELECT %s FROM access_number WHERE id = $%d%s", numberColumns, len(args), condition), args...)
	return find(ctx, s, "access number "+string(id), scanNumber, query, args...)
}

func (s *Store) AccessNumberByNumber(ctx context.Context, number string) (store.AccessNumber, error) {
	return find(ctx, s, fmt.Sprintf("access number %q", number), scanNumber,
		"SELECT "+numberColumns+" FROM access_number WHERE number = $1", number)
}

const ruleColumns = "id, position, source, transport, called, action"

func scanRule(r scanner) (c store.CallRule, err error) {
	var source string
	if err = r.Scan(&c.ID, &c.Position, &source, &c.Transport, &c.Called, &c.Action); err != nil || source == "" {
		return c, err
	}
	c.Source, err = netip.ParsePrefix(source)
	return c, err
}

func (s *Store) CreateCallRule(ctx context.Context, r store.CallRule) error {
	if err := r.Validate(); err != nil {
		return fmt.Errorf("create call rule: %w", err)
	}
	return s.create(ctx, fmt.Sprint("create call rule ", r.Position), "the position", r, callRules, ruleColumns, ruleRow(r)...)
}

func ruleRow(r store.CallRule) []any {
	source := ""
	if r.Source.IsValid() {
		source = r.Source.String()
	}
	return []any{r.ID, r.Position, source, r.Transport, r.Called, r.Action}
}

func (s *Store) UpdateCallRule(ctx context.Context, r store.CallRule) error {
	if err := r.Validate(); err != nil {
		return fmt.Errorf("change call rule: %w", err)
	}
	return s.transact(ctx, "change call rule "+string(r.ID), func(q tx) error {
		q.watch(ctx, callRules, "id", r.ID)
		old, err := scanRule(queryRow(ctx, q, "SELECT "+ruleColumns+" FROM call_rule WHERE id = $1", r.ID))
		if err != nil {
			return err
		}
		if err := auditChange(ctx, q, old, r); err != nil {
			return err
		}
		if err := replace(ctx, q, callRules, ruleColumns, ruleRow(r)); err != nil {
			return s.taken(err, "the position")
		}
		changed(q, callRules, r.ID)
		return nil
	})
}

func (s *Store) ListCallRules(ctx context.Context) ([]store.CallRule, error) {
	return all(ctx, s, "list call rules", scanRule, "SELECT "+ruleColumns+" FROM call_rule ORDER BY position")
}

func (s *Store) DeleteCallRule(ctx context.Context, id store.RuleID) error {
	return deleteRow(ctx, s, "delete call rule "+string(id), callRules, id, scanRule,
		"DELETE FROM call_rule WHERE id = $1 RETURNING "+ruleColumns, id)
}

func userFields(u *store.SIPUser) fields {
	return fields{
		{"realm", &u.Realm},
		{"username", &u.Username},
		{"account_id", &u.AccountID},
		{"ha1_md5", &u.HA1MD5},
		{"ha1_sha256", &u.HA1SHA256},
		{"calls_out", &u.CallsOut},
		{"name", &u.Name},
		{"number", &u.Number},
		{"id", &u.ID},
		{"extension", &u.Extension},
		{"extension_owner", &u.ExtensionOwner},
		{"pickup_group", &u.PickupGroup},
		{"voice_mail", &u.VoiceMail},
		{"email", &u.Email},
		{"pbx", &u.PBX.Enabled},
		{"pbx_host", &u.PBX.Address.Host},
		{"pbx_port", &u.PBX.Address.Port},
		{"pbx_transport", &u.PBX.Address.Transport},
		{"pbx_second_host", &u.PBX.Second.Host},
		{"pbx_second_port", &u.PBX.Second.Port},
		{"pbx_second_transport", &u.PBX.Second.Transport},
		{"pbx_trust_udp", &u.PBX.TrustUDP},
		{"pbx_channels", &u.PBX.Channels},
		{"pbx_fallback", &u.PBX.Fallback},
		{"devices", &u.Devices},
		{"record_calls", &u.RecordCalls},
	}
}

var userColumns = userFields(new(store.SIPUser)).columns()

func scanUser(r scanner) (u store.SIPUser, err error) {
	err = userFields(&u).scan(r)
	return u, err
}

func userRow(u store.SIPUser) []any { return userFields(&u).arguments() }

func (s *Store) PutSIPUser(ctx context.Context, u store.SIPUser) error {
	return draftOne(ctx, s, fmt.Sprintf("put SIP user %q", u.Username), func(d *draft) error { return d.PutSIPUser(ctx, u) })
}

func (s *Store) SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error) {
	return find(ctx, s, fmt.Sprintf("SIP user %q", username), scanUser,
		"SELECT "+userColumns+" FROM sip_user WHERE realm = $1 AND username = $2", realm, username)
}

func (s *Store) SIPUsersOf(ctx context.Context, sc store.Scope, p store.Page) ([]store.SIPUser, error) {
	limit, err := p.Size()
	if err != nil {
		return nil, fmt.Errorf("list SIP users: %w", err)
	}
	username, realm := store.SplitAddress(p.After)
	w := where{args: []any{username, realm}}
	w.is("(username, realm) > ($1, $2)")
	if sc.CustomerID != "" {
		accounts := (&where{args: w.args}).accountScope(sc, isAccount)
		w.args = accounts.args
		w.is("account_id IN (SELECT id FROM account" + accounts.text() + ")")
	}
	if p.WithDevices {
		w.is("devices <> ''")
	}
	w.search(p.Search, sc, "sip_user",
		searched{texts: []string{"username", "name", "extension", "email"}, numbers: []string{"number"}, owner: accounts})
	query := fmt.Sprintf("SELECT %s FROM sip_user%s ORDER BY username, realm LIMIT %d", userColumns, w.text(), limit)
	return all(ctx, s, "list SIP users", scanUser, query, w.args...)
}

func (s *Store) RenameSIPUser(ctx context.Context, username string, u store.SIPUser) error {
	return draftOne(ctx, s, fmt.Sprintf("rename SIP user %q", username), func(d *draft) error { return d.RenameSIPUser(ctx, username, u) })
}

func (s *Store) DeleteSIPUser(ctx context.Context, realm, username string) error {
	return draftOne(ctx, s, fmt.Sprintf("remove SIP user %q", username), func(d *draft) error { return d.DeleteSIPUser(ctx, realm, username) })
}

const tokenColumns = "id, name, hash, role, customer_id, created_at, expires_at, person_id, device, account_id, customers, ceiling, " +
	"employee_role, user_key"

func scanToken(r scanner) (t store.APIToken, err error) {
	var customer sql.NullString
	var employee store.TokenRole
	err = r.Scan(&t.ID, &t.Name, &t.Hash, &t.Role, &customer, instant{&t.CreatedAt}, instant{&t.ExpiresAt}, &t.PersonID, &t.Device,
		&t.AccountID, &t.Customers, asJSON{&t.Ceiling}, &employee, &t.UserKey)
	t.CustomerID = store.CustomerID(customer.String)
	switch {
	case employee != "":
		t.Role = employee
	case t.AccountID != "":
		t.Role = store.TokenAccount
	case t.Customers != "":
		t.Role, t.CustomerID = store.TokenReseller, ""
	}
	return t, err
}

func (s *Store) CreateToken(ctx context.Context, t store.APIToken) error {
	if err := t.Validate(); err != nil {
		return fmt.Errorf("create API token: %w", err)
	}
	return s.createFor(ctx, fmt.Sprintf("create API token %q", t.Name), "the secret", t, t.CustomerID, apiTokens, tokenColumns, tokenValues(t)...)
}

func tokenValues(t store.APIToken) []any {
	role, customer := storedRole(t)
	var employee store.TokenRole
	if t.Role.IsEmployee() {
		employee = t.Role
	}
	return []any{t.ID, t.Name, t.Hash, role, optional(customer), micros(t.CreatedAt), micros(t.ExpiresAt), t.PersonID, t.Device,
		t.AccountID, t.Customers, ceilingOf(t), employee, t.UserKey}
}

func ceilingOf(t store.APIToken) any { return field{target: asJSON{&t.Ceiling}}.argument() }

// storedRole returns a token's role and customer as the table's checks allow them, which know no accounts, resellers or employees.
func storedRole(t store.APIToken) (store.TokenRole, store.CustomerID) {
	switch t.Role {
	case store.TokenAccount, store.TokenMember, store.TokenReceptionist:
		return store.TokenReadOnly, t.CustomerID
	case store.TokenReseller:
		return store.TokenReadOnly, t.Customers.IDs()[0]
	}
	return t.Role, t.CustomerID
}

func (s *Store) TokenByHash(ctx context.Context, hash string) (store.APIToken, error) {
	return find(ctx, s, "API token", scanToken, "SELECT "+tokenColumns+" FROM api_token WHERE hash = $1", hash)
}

func (s *Store) ListTokens(ctx context.Context, p store.Page) ([]store.APIToken, error) {
	return s.TokensOf(ctx, store.Scope{}, p)
}

func (s *Store) TokensOf(ctx context.Context, sc store.Scope, p store.Page) ([]store.APIToken, error) {
	var w where
	if sc.CustomerID != "" {
		w.is("customers = ''").scope(sc, "customer_id")
	}
	w.search(p.Search, sc, "api_token", inNameAndOwner)
	return list(ctx, s, "list API tokens", scanToken, tokenColumns, "api_token", *w.is("person_id = ''"), p)
}

func (s *Store) Token(ctx context.Context, id store.TokenID) (store.APIToken, error) {
	return find(ctx, s, "API token "+string(id), scanToken, "SELECT "+tokenColumns+" FROM api_token WHERE id = $1", id)
}

func (s *Store) UpdateToken(ctx context.Context, t store.APIToken) error {
	if err := t.Validate(); err != nil {
		return fmt.Errorf("change API token: %w", err)
	}
	return s.transact(ctx, fmt.Sprintf("change API token %q", t.Name), func(q tx) error {
		q.watch(ctx, apiTokens, "id", t.ID)
		old, err := scanToken(queryRow(ctx, q, "SELECT "+tokenColumns+" FROM api_token WHERE id = $1", t.ID))
		if err != nil {
			return err
		}
		is := old
		if is.Role == store.TokenReseller && t.Role == is.Role {
			is.Customers, is.Ceiling = t.Customers, t.Ceiling
		}
		_, customer := storedRole(is)
		is, err = scanToken(queryRow(ctx, q,
			"UPDATE api_token SET name = $1, expires_at = $2, customer_id = $3, customers = $4, ceiling = $5 WHERE id = $6 RETURNING "+tokenColumns,
			t.Name, micros(t.ExpiresAt), optional(customer), is.Customers, ceilingOf(is), t.ID))
		if err != nil {
			return err
		}
		return auditAndNote(ctx, q, old, is, apiTokens, t.ID)
	})
}

func (s *Store) DeleteToken(ctx context.Context, id store.TokenID) error {
	return deleteRow(ctx, s, "delete API token", apiTokens, id, scanToken,
		"DELETE FROM api_token WHERE id = $1 RETURNING "+tokenColumns, id)
}
